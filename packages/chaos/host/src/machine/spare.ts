import { statfs } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import type { Spare } from '@qflow/core';
import { whyMemoryIsUnknown } from './reading.ts';

/** What this machine has for a run: before one is started, and where it would put its data unless told otherwise. */
export async function spareOfHost(): Promise<Spare> {
  const { bavail, bsize } = await statfs(tmpdir());
  return {
    cores: availableParallelism(),
    diskBytes: bavail * bsize,
    ...(whyMemoryIsUnknown() === null ? { memoryBytes: process.availableMemory() } : {}),
  };
}
