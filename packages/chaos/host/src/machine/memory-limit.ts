import { readFileSync } from 'node:fs';
import type { ProcessIdentity } from '@qflow/core';
import { stateOf } from '../processes/identity.ts';
import { runProgram } from '../programs/run-program.ts';
import { limitsOf } from './limits.ts';

const withinMs = 5_000;

/** In bytes; no limit is null. */
export interface Memory {
  /** What is its own and may be written to (`VmData` of proc(5)): what the limit counts. */
  readonly held: number;
  readonly limit: number | null;
}

/** What the kernel says of the memory of a process. Throws when it is gone. */
export function memoryOf(pid: number): Memory {
  const limits = limitsOf(pid);
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const limit = /^Max data size\s+(\d+)/m.exec(limits)?.[1];
  const held = Number(/^VmData:\s+(\d+)/m.exec(status)?.[1] ?? 0) * 1024;
  return { held, limit: limit === undefined ? null : Number(limit) };
}

/**
 * Sets the soft limit of memory of exactly this process, which any process of the same user may, up to the hard one. What it
 * holds stays its own. @throws Error when the system refuses
 */
export async function limitMemory({ pid }: ProcessIdentity, limit: number | null): Promise<void> {
  await runProgram(['prlimit', '--pid', String(pid), `--data=${limit ?? 'unlimited'}:`], { withinMs });
}

/** Gives a process its limit back. False when it has it, or is gone. */
export async function restoreMemory(process: ProcessIdentity, limit: number | null): Promise<boolean> {
  try {
    if (stateOf(process) === 'gone') {
      return false;
    }
    const { limit: present } = memoryOf(process.pid);
    if (present === null || (limit !== null && present >= limit)) {
      return false;
    }
    await limitMemory(process, limit);
    return true;
  } catch (error) {
    // It may end meanwhile, and its limit with it.
    if (stateOf(process) === 'gone') {
      return false;
    }
    throw error;
  }
}
