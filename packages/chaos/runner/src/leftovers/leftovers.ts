import {
  findLeftovers,
  hasEnded,
  type Leftover,
  programOf,
  recover,
  scanProcesses,
  stateDirectory,
  stateOf,
} from '@qflow/host';
import type { Io } from '../terminal/io.ts';

/** What undoing a leftover came to. */
export interface Outcome {
  /** One line for people. */
  readonly line: string;
  readonly isClean: boolean;
}

/** What is left, in one line. */
export function describeLeftover({ where, runId, unfinished, living, unreadable, watchdog }: Leftover): string {
  const parts = [
    `${counted(unfinished, 'undo', 'undos')} not done`,
    `${counted(living.length, 'process', 'processes')} left`,
    ...unreadable,
    ...(watchdog === null ? [] : [`its watchdog (process ${watchdog.pid}) is at work`]),
  ];
  return `${where}${runId === null ? '' : ` (run ${runId})`}: ${parts.join(', ')}`;
}

/** Each thing that is left, in a line of its own. */
export const findingsOf = ({ undos, living }: Leftover): readonly string[] => [
  ...living.map(
    (process) => `process ${process.pid} (${programOf(process.pid) ?? 'ended meanwhile'}) is ${stateOf(process)}`,
  ),
  ...undos.map((undo) => `not undone: ${undo}`),
];

/** Undoes each leftover, one after the other, and says what became of it. Never throws. */
export async function undoLeftovers(
  leftovers: readonly Leftover[],
  force: boolean,
  say: (line: string) => void,
): Promise<boolean> {
  let isClean = true;
  for (const leftover of leftovers) {
    const outcome = await undoOne(leftover, force);
    say(outcome.line);
    isClean &&= outcome.isClean;
  }
  return isClean;
}

async function undoOne(leftover: Leftover, force: boolean): Promise<Outcome> {
  try {
    const { did, left } = await recover(leftover, force);
    const ended = did.filter((action) => action.did === 'processes.end' && action.failed === undefined).length;
    const resumed = did.filter((action) => action.did === 'processes.resume' && action.failed === undefined).length;
    const restarted = did.filter((action) => action.did === 'processes.launch' && action.failed === undefined).length;
    const done = [
      ...(ended > 0 ? [`ended ${counted(ended, 'process', 'processes')}`] : []),
      ...(resumed > 0 ? [`resumed ${counted(resumed, 'process', 'processes')}`] : []),
      ...(restarted > 0 ? [`started ${counted(restarted, 'process', 'processes')} again`] : []),
      `${counted(leftover.unfinished, 'undo', 'undos')} settled`,
    ].join(', ');
    if (left.length === 0) return { line: `${leftover.where}: ${done}; verified, nothing is left`, isClean: true };
    const why = left.join(', ');
    return force
      ? { line: `${leftover.where}: ${done}; given up without verification: ${why}`, isClean: false }
      : { line: `${leftover.where}: not recovered: ${why}; --force gives it up`, isClean: false };
  } catch (thrown) {
    return {
      line: `${leftover.where}: not recovered: ${thrown instanceof Error ? thrown.message : thrown}`,
      isClean: false,
    };
  }
}

/** What keeps a new run from starting, or nothing. The record of a run that has ended by itself is verified and removed. */
export async function leftoversOf(io: Pick<Io, 'environment'>): Promise<readonly Leftover[]> {
  const blocking: Leftover[] = [];
  await scanProcesses();
  for (const leftover of findLeftovers(stateDirectory(io.environment)).leftovers) {
    const isGone = hasEnded(leftover) && (await undoOne(leftover, false)).isClean;
    if (!isGone) blocking.push(leftover);
  }
  return blocking;
}

const counted = (count: number, one: string, many: string): string => `${count} ${count === 1 ? one : many}`;
