import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Descriptors, ProcessIdentity } from '@qflow/core';
import { stateOf } from '../processes/identity.ts';
import { runProgram } from '../programs/run-program.ts';
import { limitsOf } from './limits.ts';

const withinMs = 5_000;

/** Why nobody here changes what a running process may take, or null. */
export function whyNothingIsLimited(): string | null {
  if (!existsSync('/proc/self/limits')) {
    return 'only Linux lets anyone change the limits of a process that runs (/proc, prlimit)';
  }
  const places = (process.env.PATH ?? '').split(':').filter((directory) => directory !== '');
  return places.some((directory) => existsSync(join(directory, 'prlimit')))
    ? null
    : 'there is no program "prlimit"; install util-linux';
}

/** What the kernel says of the open files of a process, and the highest number that one has. Throws when it is gone. */
export function openFilesOf(
  pid: number,
): Pick<Descriptors, 'limit' | 'free'> & { readonly highest: number; readonly open: number } {
  const limits = limitsOf(pid);
  const limit = Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1]);
  const held = readdirSync(`/proc/${pid}/fd`).map(Number);
  return {
    limit,
    free: limit - held.filter((one) => one < limit).length,
    highest: Math.max(...held),
    open: held.length,
  };
}

/**
 * Sets the soft limit of open files of exactly this process, which any process of the same user may, up to the hard one.
 * Files that are open stay so. @throws Error when the system refuses
 */
export async function limitOpenFiles({ pid }: ProcessIdentity, limit: number): Promise<void> {
  await runProgram(['prlimit', '--pid', String(pid), `--nofile=${limit}:`], { withinMs });
  const { limit: present } = openFilesOf(pid);
  if (present !== limit) {
    throw new Error(`process ${pid} may hold ${present} files, not ${limit}`);
  }
}

/** Gives a process its limit back. False when it has it, or is gone. */
export async function restoreOpenFiles(process: ProcessIdentity, limit: number): Promise<boolean> {
  try {
    if (stateOf(process) === 'gone' || openFilesOf(process.pid).limit >= limit) {
      return false;
    }
    await limitOpenFiles(process, limit);
    return true;
  } catch (error) {
    // It may end meanwhile, and its limit with it.
    if (stateOf(process) === 'gone') {
      return false;
    }
    throw error;
  }
}
