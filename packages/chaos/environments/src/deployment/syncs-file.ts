import { open } from 'node:fs/promises';
import type { Sync } from '@qflow/core';
import { fromMachineNs } from '@qflow/host';

/** Room for several hundred syncs. */
const tailBytes = 32 * 1024;

/**
 * The latest syncs that a node has written down, in their order; none where there is no file yet. What is no whole line,
 * at the beginning of the tail and at its end, is left out.
 */
export async function readSyncs(path: string): Promise<readonly Sync[]> {
  return (await tailOf(path)).split('\n').flatMap((line) => syncOf(line) ?? []);
}

async function tailOf(path: string): Promise<string> {
  try {
    await using file = await open(path);
    const { size } = await file.stat();
    const from = Math.max(0, size - tailBytes);
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(size - from), position: from });
    return buffer.toString('utf8', 0, bytesRead);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return '';
    }
    throw error;
  }
}

function syncOf(line: string): Sync | null {
  try {
    const { start, end } = JSON.parse(line) as Readonly<Record<string, unknown>>;
    return Number.isInteger(start) && Number.isInteger(end)
      ? { beganNs: fromMachineNs(BigInt(start as number)), endedNs: fromMachineNs(BigInt(end as number)) }
      : null;
  } catch {
    return null;
  }
}
