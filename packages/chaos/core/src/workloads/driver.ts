import type { OperationEvent } from '@qflow/checkers';
import type { Random } from '@qflow/ports';
import { ABORTED, MISMATCH, type Outcome, type PlannedOperation, REFUSED } from '../cluster/client.ts';
import type { RunClock } from '../cluster/cluster.ts';
import type { LogicalProcesses } from './logical-processes.ts';
import { Tally } from './tally.ts';
import type { Due, Heels, Workload } from './workload.ts';

/** The most operations open at once by default; what falls due beyond is shed, and counts as not served. */
const MOST_OPEN = 512;
/** A low rate makes bursts smaller, because recovery is judged by the half second. */
const LEAST_BURSTS_PER_SECOND = 2;

/** The system answered, also where an expectation did not hold, a transaction met a conflict, or a write was rightly refused. */
export const isServed = (outcome: Pick<OperationEvent, 'type' | 'error'>): boolean =>
  outcome.type === 'ok' || (outcome.type === 'fail' && [MISMATCH, ABORTED, REFUSED].includes(outcome.error ?? ''));

/** A workload that is running. */
export interface Load {
  readonly tally: Tally;
  /** Aborted once nothing more is asked for. */
  readonly ended: AbortSignal;
  /** Whether the operation with this due time came on the heels of another. Those count in no share of served operations. */
  isBesideRate(dueNs: number): boolean;
  /** Turns the next write of each key into a read. A write could otherwise hide what a fault has lost. */
  readBeforeWriting(): void;
  /** No operation falls due until `resume`. */
  pause(): void;
  resume(): void;
  /** Asks for nothing more, and resolves when every open operation has ended. */
  stop(): Promise<void>;
}

/**
 * Starts an open loop: operation k falls due at start + k ÷ rate, whatever became of those before it. One that is late is
 * sent at once, and its latency counts from when it was due (after "coordinated omission", Gil Tene).
 */
export function startLoad(
  workload: Workload,
  processes: LogicalProcesses,
  clock: RunClock,
  random: Random,
  mostOpen = MOST_OPEN,
): Load {
  const tally = new Tally();
  const stopped = new AbortController();
  const operationOf = workload.begin(random);
  const everyNs = 1e9 / workload.ratePerSecond;
  const burst = Math.min(workload.burst ?? 1, Math.ceil(workload.ratePerSecond / LEAST_BURSTS_PER_SECOND));
  const startNs = clock.nowNs();
  const open = new Set<Promise<void>>();
  const besideRate = new Set<number>();
  let isPaused = false;
  let readKeys: Set<string | undefined> | null = null;

  const orRead = (operation: PlannedOperation): PlannedOperation => {
    if (readKeys === null || readKeys.has(operation.key)) return operation;
    const read = workload.readInstead?.(operation) ?? null;
    if (read === null) return operation;
    readKeys.add(operation.key);
    return read;
  };

  const send = (operation: Due, dueNs: number, heels: Heels | undefined): void => {
    // A volley would outweigh all else in its second.
    const counted = heels === undefined ? tally : null;
    if (counted === null) besideRate.add(dueNs);
    counted?.due(dueNs / 1e6);
    if (processes.openOperations >= mostOpen) {
      processes.shed(operation, dueNs);
      counted?.ended(dueNs / 1e6, false, clock.nowNs() / 1e6);
      return;
    }
    const count = (outcome: Outcome): void => counted?.ended(dueNs / 1e6, isServed(outcome), clock.nowNs() / 1e6);
    const { followUp } = operation;
    // A follow-up is no part of the operation's latency.
    const sent: Due =
      followUp === undefined
        ? operation
        : {
            ...operation,
            followUp(outcome, session) {
              count(outcome);
              return followUp(outcome, session);
            },
          };
    const ended = processes.apply(sent, workload.timeoutMs, dueNs, heels?.isAtSameNode).then((outcome) => {
      if (followUp === undefined) count(outcome);
      operation.onOutcome?.(outcome);
      open.delete(ended);
    });
    open.add(ended);
  };

  const loop = async (): Promise<void> => {
    let heels: Heels | undefined;
    for (let sequence = 0, turn = 0; !stopped.signal.aborted;) {
      const dueNs = Math.round(
        heels === undefined
          ? startNs + Math.floor(turn++ / burst) * burst * everyNs
          : clock.nowNs() + heels.afterMs * 1e6,
      );
      const earlyMs = (dueNs - clock.nowNs()) / 1e6;
      if (earlyMs > 0) {
        try {
          await clock.sleep(earlyMs, stopped.signal);
        } catch {
          return;
        }
      }
      if (isPaused) {
        heels = undefined;
        continue;
      }
      const operation = operationOf(sequence++);
      send(orRead(operation), dueNs, heels);
      heels = operation.heels;
    }
  };
  const looping = loop();

  return {
    tally,
    ended: stopped.signal,
    isBesideRate: (dueNs) => besideRate.has(dueNs),
    readBeforeWriting() {
      readKeys = new Set();
    },
    pause() {
      isPaused = true;
    },
    resume() {
      isPaused = false;
    },
    async stop() {
      stopped.abort();
      await looping;
      await Promise.all(open);
    },
  };
}
