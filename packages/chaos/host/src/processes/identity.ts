import type { ProcessIdentity, ProcessState } from '@qflow/core';
import type { KernelView } from './process-table.ts';
import { processTable } from './process-tables/of-this-machine.ts';
import { knownMembers, scanTree } from './process-tree.ts';

/** Await it right before a look at all processes, or at a tree. On a system without /proc, that look would otherwise block. */
export const scanProcesses = (): Promise<void> | undefined => processTable.scan?.();

/** Who the process `pid` is, or null when there is none. */
export function identityOf(pid: number): ProcessIdentity | null {
  const view = processTable.view(pid);
  return view === null ? null : { pid, startTime: view.startTime, bootId: bootId() };
}

/**
 * The state of exactly this process: `gone` too when its pid belongs to another by now, or only its corpse is left. A process
 * that stands for its descendants is paused only with all of them, and gone with the last.
 */
export function stateOf(identity: ProcessIdentity): ProcessState {
  if (!isOfThisBoot(identity)) return 'gone';
  // Every stop ends with a scan, and a stopped tree cannot grow. So only an empty tree needs another.
  const known = knownMembers(identity);
  const members = known.length > 0 ? known : membersOf(identity, processTable.recent?.());
  if (members.length === 0) return 'gone';
  return members.some(isStopped) && !members.some(isAwake) ? 'paused' : 'running';
}

/** A process in uninterruptible sleep (D) runs no code before it takes a pending stop. A parent in `vfork` waits there for its child. */
const isAwake = (view: KernelView): boolean => !isStopped(view) && view.letter !== 'D';

/** Whether this process, or one that it stands for, is stopped. */
export const isAnyStopped = (identity: ProcessIdentity): boolean => membersOf(identity).some(isStopped);

const isStopped = ({ letter }: KernelView): boolean => stateOfLetter(letter) === 'paused';

/**
 * The living processes that an identity stands for, parents before those that they have started.
 * @param given all processes, where many identities are looked up at once
 */
export function membersOf(identity: ProcessIdentity, given?: readonly KernelView[]): readonly KernelView[] {
  if (!isOfThisBoot(identity)) return [];
  return identity.reach === undefined ? knownMembers(identity) : scanTree(identity, given ?? processTable.all());
}

/** Each call tells whether a process may have started or ended since the last one. Far cheaper than a scan. */
export function processChanges(): () => boolean {
  let last: string | undefined;
  return () => {
    const before = last;
    last = processTable.pids?.().join();
    return last === undefined || last !== before;
  };
}

/** An identity in one line, and back; null when the line holds none. */
export const identityText = ({ pid, startTime, bootId }: ProcessIdentity): string => `${pid} ${startTime} ${bootId}`;

export function identityIn(text: string): ProcessIdentity | null {
  const [, pid, startTime = '', bootId = ''] = /^(\d+) (\d+) (\S+)$/.exec(text) ?? [];
  return pid === undefined ? null : { pid: Number(pid), startTime, bootId };
}

/** Whether the machine was not restarted since: a restart ends processes by itself. */
export const isOfThisBoot = (identity: ProcessIdentity): boolean => identity.bootId === bootId();

/** The name of a process's program, as the kernel knows it, or null when there is none. */
export const programOf = (pid: number): string | null => processTable.namesOf(pid)[0] ?? null;

/** Why processes cannot be told apart on this machine, or null when they can. */
export function whyIdentitiesAreUnknown(): string | null {
  return identityOf(process.pid) === null
    ? 'it tells processes apart by /proc, or by a "ps" that knows "state" and "lstart", and this machine has neither'
    : null;
}

export function stateOfLetter(letter: string): ProcessState {
  switch (letter) {
    case 'T':
    case 't':
      return 'paused';
    case 'Z':
    case 'X':
    case 'x':
      return 'gone';
    default:
      return 'running';
  }
}

let knownBootId: string | undefined;

function bootId(): string {
  knownBootId ??= processTable.bootId();
  return knownBootId;
}
