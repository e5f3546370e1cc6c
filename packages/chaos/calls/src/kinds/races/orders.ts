import type { NonEmpty } from '@qflow/core';
import type { Case } from '../../cases/case.ts';
import type { Pair } from '../../cases/subject.ts';
import type { Gate } from '../../instruments/harness/deferral.ts';
import { LETTERS } from '../../instruments/harness/execution.ts';
import type { Reference } from '../../instruments/harness/reference.ts';
import { callsOf } from '../../instruments/harness/reference.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import type { Call } from '../../instruments/trace/call.ts';
import type { Expected } from '../../judge/record.ts';
import { endsOf } from '../../judge/record.ts';
import { type PairOutline, writtenBy } from './holds.ts';
import { type JobsLast, learnJobsLast } from './jobs-last.ts';

/**
 * The runs that the judgement of a difference needs. Most races have none, so these runs wait until one has.
 * `serial`: both orders, twice and with their reads. `alone`: each request alone too. `neither`: also the state without any.
 */
export type Need = 'serial' | 'alone' | 'neither';

/** The ways in which a pair may end, from runs without a race. */
export interface Orders extends Omit<Pair, 'first'>, PairOutline {
  readonly serial: NonEmpty<Reference>;
  /** The calls of each entry when it runs second. */
  readonly callsAsSecond: readonly (readonly Call[])[];
  /** Puts the job of the first entry off. */
  readonly gate: Gate | undefined;
  /** Whether it has the runs that this need asks for. */
  has(need: Need): boolean;
  complete(need: Need): Promise<void>;
  expected(): Expected;
  relearn: NonNullable<Case['relearn']>;
  recheck(): Promise<void>;
}

/** The runs of each order that a finding is compared with, where each runs in a fork. */
const FORK_RUNS = { serial: 3, partial: 2 };

const nameOf = (order: readonly number[]): string =>
  order.length === 0
    ? 'neither request'
    : order.map((index) => LETTERS[index]).join(', then ') + (order.length === 1 ? ' alone' : '');

/**
 * Runs a pair without a race, which gives the oracle its references and the plan its calls.
 *
 * "A, then B" and "B, then A" run at once. "A alone", "B alone" and "neither" wait for `complete`, since most races end as a serial
 * order does. Where the entries have jobs, each order also runs with its jobs last. Two runs show which calls always come.
 * @throws NotServed
 */
export async function learnOrders(context: Sampling, pair: Pair): Promise<Orders> {
  const { sampler } = context;
  const { follows, effect } = pair.entries[1];
  const isRead = effect === 'read';
  // Each run of a fork has the same memory and the same rows. So one at a time suffices to show what varies.
  const isRepeatable = context.sandbox?.forks === true;
  const runs = isRepeatable ? 1 : 2;
  const serial: NonEmpty<Reference> = [await sampler.reference(pair, [0, 1], runs)];
  // From one state, and at one server, no order of a request and its duplicate differs from the other.
  const isSymmetric =
    pair.entries[0] === pair.entries[1] && pair.origin.isRewound && context.requester.servers.length === 1;
  if (isSymmetric) serial.push(sampler.mirror(serial[0]));
  else if (!follows) serial.push(await sampler.reference(pair, [1, 0], pair.held.includes(1) ? runs : 1));
  const deferred: JobsLast[] = [];
  const undeferred: Call[] = [];
  for (const reference of serial) {
    const { order } = reference;
    const jobs = callsOf(reference, order[0]).filter(({ isOfJob }) => isOfJob);
    if (pair.entries[order[0]!]!.effect === 'read') continue;
    const jobsLast = await learnJobsLast(context, pair, order);
    if (jobsLast === undefined) undeferred.push(...jobs);
    else deferred.push(jobsLast);
  }
  const jobsLast = deferred.find(({ order }) => order[0] === 0);
  const calls: [readonly Call[], readonly Call[]] = [callsOf(serial[0], 0), callsOf(serial.at(-1)!, 1)];
  // A cancellation writes only before the job.
  if (follows && jobsLast !== undefined && !calls[1].some(({ isDurable }) => isDurable))
    calls[1] = callsOf(jobsLast, 1);
  const [ofFirst, ofSecond] = calls.map((own) => [...writtenBy(own)].sort()) as [string[], string[]];
  const partial: Reference[] = [];
  let hasRepeatedSerial = false;
  function dueFor(need: Need): readonly (readonly number[])[] {
    if (need === 'serial') return [];
    return follows ? [[0]] : isRead ? [[]] : [[0], [1], ...(need === 'neither' ? [[]] : [])];
  }
  const endingsOf = ({ order, samples }: Reference, suffix = '') =>
    samples.map(({ facts, responses, replies, traces }) => ({
      calls: traces.flat(),
      name: nameOf(order) + suffix,
      order,
      replies: endsOf(replies),
      responses: sampler.linesOf(responses),
      lines: sampler.linesOf(facts),
    }));
  function runsToRelearn({ order, samples }: Reference): number {
    if (!isRepeatable || samples[0]?.lacksReads) return 2;
    // A further finding of the pair has the same references as the first.
    return Number(samples.length < (order.length === 2 ? FORK_RUNS.serial : FORK_RUNS.partial));
  }

  return {
    ...pair,
    first: pair.first ?? pair.entries[0].name,
    serial,
    calls,
    follows,
    gate: jobsLast?.gate,
    beforeJob: jobsLast && { second: callsOf(jobsLast, 1), poll: jobsLast.poll },
    callsAsSecond: [callsOf(serial.at(-1)!, 0), callsOf(serial[0], 1)],
    has: (need) => hasRepeatedSerial && partial.length >= dueFor(need).length,
    async complete(need) {
      for (const reference of serial) if (reference.samples.length === 1) await sampler.extend(reference, 1);
      hasRepeatedSerial = true;
      for (const order of dueFor(need).slice(partial.length))
        partial.push(
          isSymmetric && order[0] === 1 ? sampler.mirror(partial[0]!) : await sampler.reference(pair, order, 1),
        );
    },
    expected: () => ({
      requests: pair.entries.map((entry) => entry.effect),
      endings: [
        ...[...serial, ...partial].flatMap((one) => endingsOf(one)),
        // A read before a job must leave nothing behind, such as a stale copy.
        ...(isRead ? [] : deferred).flatMap((one) => endingsOf(one, ', then their jobs')),
      ],
      contested:
        ofFirst.filter((table) => ofSecond.includes(table)).join(', ') || [...ofFirst, ...ofSecond].sort().join(', '),
      unpausedJobs: undeferred,
    }),
    recheck: () => sampler.extend(serial[0], 1),
    async relearn(hasMismatch) {
      for (const reference of [...serial, ...(hasMismatch ? partial : [])])
        await sampler.extend(reference, runsToRelearn(reference));
      for (const reference of deferred) await reference.extend();
    },
  };
}
