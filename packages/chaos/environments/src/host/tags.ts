import { createHash } from 'node:crypto';
import { findProgram } from './find-program.ts';
import { limitsOf } from './limits.ts';
import { processTable } from './process-tables/of-this-machine.ts';

// A tag is a number that all descendants of a process inherit. A daemon leaves its parent, group and session, and a process title
// overwrites the variables that the kernel shows. Resource limits survive all that, so the tag is the soft RLIMIT_LOCKS, which Linux
// has not enforced since 2.4.25 (getrlimit(2)). A variable carries it too: `su` resets limits, and macOS has no such limit.

export const tagVariable = 'QFLOW_CHAOS_TAG';

const serialDigits = 6;

/** The first twelve digits of each tag of an owner: the mark of a deployment or the key of a restart, with the variable that holds it. */
export const tagPrefixOf = (variable: string, owner: string): string =>
  String(1e11 + (createHash('sha256').update(`${variable}=${owner}`).digest().readUIntBE(0, 6) % 9e11));

export const tagFor = (variable: string, owner: string, serial = 0): string =>
  tagPrefixOf(variable, owner) + String(serial % 10 ** serialDigits).padStart(serialDigits, '0');

/** The tag in the limits of a process, of whichever user. */
export const limitTagOf = (pid: number): string | undefined => /^\d{18}$/.exec(lockLimitOf(pid).soft)?.[0];

export const tagOf = (pid: number): string | undefined => limitTagOf(pid) ?? processTable.variableOf(pid, tagVariable);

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
