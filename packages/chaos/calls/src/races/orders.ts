import { isWrittenBy } from '../effects/roles.ts';
import { LETTERS } from '../harness/execution.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import type { Point } from '../trace/point.ts';
import { type JobsLast, learnJobsLast } from './jobs-last.ts';
import type { Expected } from './oracle.ts';
import type { Pair } from './pairs.ts';

/** The ways in which a pair may end, from runs without a race. */
export interface Orders {
  readonly serial: readonly Reference[];
  /** The calls of each request when it runs first. */
  readonly calls: readonly (readonly Point[])[];
  /** The same when it runs second. */
  readonly callsAsSecond: readonly (readonly Point[])[];
  /** Both requests, and then the job of the first. Absent: it has no job that can be put off. */
  readonly jobsLast: JobsLast | undefined;
  /** Most races end in a serial order, so the runs of one request alone wait until one does not. */
  isComplete(): boolean;
  complete(): Promise<void>;
  expected(): Expected;
  relearn(): Promise<void>;
  recheck(): Promise<void>;
}

const nameOf = (order: readonly number[]): string =>
  order.length === 0
    ? 'neither request'
    : order.map((index) => LETTERS[index]).join(', then ') + (order.length === 1 ? ' alone' : '');

/** @param lanes the requests that will be held. Two runs show which of their calls always come @throws NotServed */
export async function learnOrders(harness: Harness, pair: Pair, lanes: readonly number[] = [0, 1]): Promise<Orders> {
  const { follows, isRead } = pair.requests[1]!;
  const serial = [await harness.reference(pair, [0, 1], 2)];
  if (!follows) serial.push(await harness.reference(pair, [1, 0], lanes.includes(1) ? 2 : 1));
  const deferred: JobsLast[] = [];
  const undeferred: Point[] = [];
  for (const reference of serial) {
    const { order } = reference;
    const jobs = callsOf(reference, order[0]).filter(({ isOfJob }) => isOfJob);
    if (pair.requests[order[0]!]!.isRead) continue;
    const jobsLast = await learnJobsLast(harness, pair, order);
    if (jobsLast === undefined) undeferred.push(...jobs);
    else deferred.push(jobsLast);
  }
  const jobsLast = deferred.find(({ order }) => order[0] === 0);
  const calls = [callsOf(serial[0]!, 0), callsOf(serial.at(-1)!, 1)];
  // A cancellation writes only before the job.
  if (follows && jobsLast !== undefined && !calls[1]!.some(({ isDurable }) => isDurable))
    calls[1] = callsOf(jobsLast, 1);
  const [ofFirst, ofSecond] = calls.map((own) => [...new Set(own.flatMap(({ writes }) => writes))].sort()) as [
    string[],
    string[],
  ];
  const partial: Reference[] = [];
  const due = follows ? [[0]] : isRead ? [[]] : [[0], [1], []];
  const endingsOf = ({ order, samples }: Reference, suffix = '') =>
    samples.map(({ facts, responses, replies }) => ({
      name: nameOf(order) + suffix,
      order,
      replies,
      responses: harness.linesOf(responses),
      lines: harness.linesOf(facts),
    }));

  return {
    serial,
    calls,
    jobsLast,
    callsAsSecond: [callsOf(serial.at(-1)!, 0), callsOf(serial[0]!, 1)],
    isComplete: () => partial.length === due.length,
    async complete() {
      for (const reference of serial) if (reference.samples.length === 1) await harness.extend(reference, 1);
      for (const order of due.slice(partial.length)) partial.push(await harness.reference(pair, order, 1));
    },
    expected: () => ({
      requests: pair.requests.map((one) =>
        one.isRead ? 'read' : one.operation.write.method === 'DELETE' ? 'delete' : 'write',
      ),
      graderFor: (grounds) => harness.graderFor(grounds),
      endings: [
        ...[...serial, ...partial].flatMap((one) => endingsOf(one)),
        // A read before a job must leave nothing behind, such as a stale copy.
        ...(isRead ? [] : deferred).flatMap((one) => endingsOf(one, ', then their jobs')),
      ],
      contested:
        ofFirst.filter((table) => ofSecond.includes(table)).join(', ') || [...ofFirst, ...ofSecond].sort().join(', '),
      isOfUnpausedJob: ({ fact }) => undeferred.some((call) => isWrittenBy(fact, call)),
    }),
    recheck: () => harness.extend(serial[0]!, 1),
    async relearn() {
      for (const reference of [...serial, ...partial]) await harness.extend(reference, 2);
      for (const reference of deferred) await reference.extend();
    },
  };
}
