import { createHash, randomUUID } from 'node:crypto';
import { constants, openSync, readlinkSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tried } from '../child/unless.ts';
import { limitsOf } from '../machine/limits.ts';
import { findProgram } from './find-program.ts';
import { processTable } from './process-tables/of-this-machine.ts';

// A tag is a number that all descendants of a process inherit, even a daemon that leaves its parent, group and session. It has three
// carriers, since each can get lost:
// - the soft RLIMIT_LOCKS, which Linux has not enforced since 2.4.25 (getrlimit(2)); `su` resets it
// - the name of a deleted file that is open as descriptor 3; some daemons close it
// - a variable, the only carrier on macOS; a process title overwrites it

export const tagVariable = 'QFLOW_CHAOS_TAG';

const serialDigits = 6;

/** The first twelve digits of each tag of an owner: the mark of a deployment or the key of a restart, with the variable that holds it. */
export const tagPrefixOf = (variable: string, owner: string): string =>
  String(1e11 + (createHash('sha256').update(`${variable}=${owner}`).digest().readUIntBE(0, 6) % 9e11));

export const tagFor = (variable: string, owner: string, serial = 0): string =>
  tagPrefixOf(variable, owner) + String(serial % 10 ** serialDigits).padStart(serialDigits, '0');

/** The tag in the limits or the descriptor of a process. */
export const kernelTagOf = (pid: number): string | undefined =>
  /^\d{18}$/.exec(lockLimitOf(pid).soft)?.[0] ?? descriptorTagOf(pid);

const descriptorTagOf = (pid: number): string | undefined =>
  tried(() => /\/qflow-chaos-tag-(\d{18})-/.exec(readlinkSync(`/proc/${pid}/fd/3`))?.[1]);

/** The descriptor to pass on as number 3, which the caller closes. None where no temporary file can be made. */
export function openTag(tag: string): readonly number[] {
  const path = join(tmpdir(), `qflow-chaos-tag-${tag}-${randomUUID()}`);
  try {
    const descriptor = openSync(path, constants.O_RDONLY | constants.O_CREAT | constants.O_EXCL, 0o400);
    unlinkSync(path);
    return [descriptor];
  } catch {
    return [];
  }
}

export const tagOf = (pid: number): string | undefined => kernelTagOf(pid) ?? processTable.variableOf(pid, tagVariable);

/** Words before a command that tag its limits, and keep its pid. Empty where the machine cannot do that. */
export function tagWrapper(tag: string): readonly string[] {
  const prlimit = findProgram('prlimit');
  const fits = lockLimitOf(process.pid).hard === 'unlimited' && process.arch.endsWith('64');
  return prlimit !== undefined && fits ? [prlimit, `--locks=${tag}:`, '--'] : [];
}

function lockLimitOf(pid: number): { readonly soft: string; readonly hard: string } {
  try {
    const [, soft = '', hard = ''] = /^Max file locks +(\S+) +(\S+)/m.exec(limitsOf(pid)) ?? [];
    return { soft, hard };
  } catch {
    return { soft: '', hard: '' };
  }
}
