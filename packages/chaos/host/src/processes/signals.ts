import type { CommandSpecification, ProcessIdentity, ProcessState } from '@qflow/core';
import { until } from '../child/until.ts';
import { hostClock } from '../machine/clock.ts';
import { isAnyStopped, isOfThisBoot, membersOf, scanProcesses, stateOf } from './identity.ts';
import type { KernelView } from './process-table.ts';
import { processTable } from './process-tables/of-this-machine.ts';
import { knownMembers } from './process-tree.ts';

export type ProcessSignal = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT';
export type StopSignal = NonNullable<CommandSpecification['stopSignal']>;

/** A process that did not come to the state that a signal leads to. */
export class ProcessStuck extends Error {
  override readonly name = 'ProcessStuck';

  constructor(identity: ProcessIdentity, wanted: string, withinMs: number) {
    super(`Process ${identity.pid} was not ${wanted} within ${withinMs} ms; it is ${stateOf(identity)}`);
  }
}

/**
 * Sends a signal to exactly this process, and to those that it stands for. False when it is gone, also when its pid belongs
 * to another by now.
 */
export function signal(identity: ProcessIdentity, name: ProcessSignal | StopSignal): boolean {
  const steps = stepsOf(identity, name);
  let step = steps.next();
  for (; !step.done; step = steps.next()) processTable.forget?.();
  return step.value;
}

/** As `signal`, but it awaits each scan that would block. With /proc, it has sent the signal when it returns. */
export async function signalSoon(identity: ProcessIdentity, name: ProcessSignal | StopSignal): Promise<boolean> {
  const steps = stepsOf(identity, name);
  let step = steps.next();
  for (; !step.done; step = steps.next()) if (processTable.scan) await processTable.scan();
  return step.value;
}

/** They yield before each scan. */
type Steps = Generator<void, boolean>;

function* stepsOf(identity: ProcessIdentity, name: ProcessSignal | StopSignal): Steps {
  if (identity.reach === undefined) return signalKnown(identity, name);
  if (name === 'SIGSTOP') return yield* stopTree(identity);
  // Stopped first, so that no process forks or loses its parent between the scan and the kill.
  if (name === 'SIGKILL') return (yield* stopTree(identity)) && signalKnown(identity, name);
  yield;
  return membersOf(identity).length > 0 && signalKnown(identity, name);
}

/** Signals the members of the last scan, within microseconds. A stopped tree has no others. */
export function signalKnown(identity: ProcessIdentity, name: ProcessSignal | StopSignal): boolean {
  const members = isOfThisBoot(identity) ? knownMembers(identity) : [];
  // Children resume first: `su` and `sudo` stop themselves when they see a stopped child.
  return sendAll(name === 'SIGCONT' ? members.toReversed() : members, name);
}

/** Scans until no new member turns up, since a process may fork just before it stops. */
function* stopTree(identity: ProcessIdentity): Steps {
  const stopped = new Set<number>();
  let next = isOfThisBoot(identity) ? knownMembers(identity) : [];
  do {
    sendAll(next, 'SIGSTOP');
    for (const { pid } of next) stopped.add(pid);
    yield;
    next = membersOf(identity).filter(({ pid }) => !stopped.has(pid));
  } while (next.length > 0);
  return stopped.size > 0;
}

const sendAll = (members: readonly KernelView[], name: ProcessSignal | StopSignal): boolean =>
  members.map(({ pid }) => send(pid, name)).includes(true);

function send(pid: number, name: ProcessSignal | StopSignal): boolean {
  try {
    process.kill(pid, name);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // A member of another user must not keep the signal from the rest. The wait for the state reports it.
    if (code === 'ESRCH' || code === 'EPERM') return code === 'EPERM';
    throw error;
  }
}

/** Lets whoever of these processes is stopped go on, and verifies it. False when nobody is. @throws ProcessStuck */
export async function resume(identity: ProcessIdentity, withinMs: number): Promise<boolean> {
  if (!isAnyStopped(identity)) {
    return false;
  }
  signal(identity, 'SIGCONT');
  await untilSeen(() => !isAnyStopped(identity), identity, 'running', withinMs);
  return true;
}

/** Resolves once the kernel says that the process is in one of these states. @throws ProcessStuck */
export const untilState = (
  identity: ProcessIdentity,
  wanted: readonly ProcessState[],
  withinMs: number,
): Promise<void> => untilSeen(() => wanted.includes(stateOf(identity)), identity, wanted.join(' or '), withinMs);

/** Some containers have no init that reaps orphans. */
const reapedWithinMs = 3_000;

/** Waits a while for zombies to go. A server that checks the pid in its lock file, as PostgreSQL does, takes a zombie for alive. */
export async function untilReaped(ended: readonly Pick<ProcessIdentity, 'pid' | 'startTime'>[]): Promise<void> {
  const isListed = (): boolean => ended.some(({ pid, startTime }) => processTable.view(pid)?.startTime === startTime);
  await untilScanned(() => !isListed(), reapedWithinMs);
}

function untilScanned(holds: () => boolean, withinMs: number): Promise<boolean> {
  async function holdsNow(): Promise<boolean> {
    await scanProcesses();
    return holds();
  }
  return until(hostClock, holdsNow, { withinMs, everyMs });
}

async function untilSeen(holds: () => boolean, identity: ProcessIdentity, wanted: string, withinMs: number) {
  if (!(await untilScanned(holds, withinMs))) throw new ProcessStuck(identity, wanted, withinMs);
}

/** The kernel tells nobody when a process stops; asking costs some 20 µs. */
const everyMs = 2;
