import { groupsOf } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import type { Reference } from '../harness/reference.ts';
import { callsOf } from '../harness/reference.ts';
import type { Sampling } from '../harness/sampler.ts';
import { untilTrapped } from '../harness/trapped.ts';
import type { Change } from '../state/stores.ts';
import { type Call, keyOf } from '../trace/call.ts';

const stores = ({ protocol }: Call): boolean => traitsOf(protocol).effect === 'stores';
const mayCommit = (call: Call): boolean =>
  stores(call) &&
  !call.isInTransaction &&
  (call.isDurable || call.kind === 'commit' || call.kind === 'write' || call.mayWrite === true);
const writesInTransaction = (call: Call): boolean =>
  stores(call) && call.isInTransaction && (call.kind === 'write' || call.mayWrite === true);

/**
 * Pauses a request before and after each call that may commit, and reads the stores. So the recorder learns the writes of stored
 * functions, triggers and views. Resolves with the changes that no call has made.
 */
export async function observeCommits(context: Sampling, plain: Reference): Promise<readonly Change[]> {
  const unexplained = await observe(context, plain, mayCommit);
  if (unexplained.length === 0 || !callsOf(plain).some(writesInTransaction)) return unexplained;
  // A table without transactions, as under MyISAM, shows a write before its commit.
  return observe(context, plain, (call) => mayCommit(call) || writesInTransaction(call));
}

async function observe(context: Sampling, plain: Reference, pausesAt: (call: Call) => boolean) {
  const calls = callsOf(plain).filter((call) => pausesAt(call) && !call.isPoll);
  // Only the calls of one caller have an order.
  const sequences = groupsOf(calls, ({ caller, isOfJob }) => `${caller} ${isOfJob}`);
  const unexplained: Change[] = [];
  for (const sequence of sequences.length > 0 ? sequences : [[]])
    unexplained.push(...(await stepThrough(context, plain, sequence)));
  return unexplained;
}

async function stepThrough(context: Sampling, plain: Reference, sequence: readonly Call[]): Promise<readonly Change[]> {
  const { recorder, sampler } = context;
  const tables = sampler.effectOf(plain).flatMap(({ fact }) => (fact.expires ? [] : fact.subject));
  const execution = await sampler.begin(plain.scenario);
  let judged = 0;

  /** The changes since the last look, unless another call may have made them. */
  async function look(): Promise<readonly Change[]> {
    const changes = await context.stores.take();
    const from = judged;
    // A call that ends during the reading may show in this one or in the next.
    judged = recorder.trace.length;
    await recorder.rest(0);
    const { trapped } = recorder;
    const others = [...recorder.trace.slice(from), ...recorder.pending].filter(({ id }) => id !== trapped?.id);
    // A pooler makes the same call again.
    const isOther = (call: Call): boolean =>
      call.caller !== trapped?.dependency && (mayCommit(call) || call.kind === 'commit');
    if (others.some(isOther)) return [];
    return changes.filter(
      ({ table, protocol }) =>
        tables.includes(table) && traitsOf(protocol).effect === 'stores' && !recorder.background.writes(table),
    );
  }

  const unexplained: Change[] = [];
  let request: ReturnType<typeof execution.send> | undefined;
  for (const point of sequence) {
    const made = recorder.trace.filter((call) => keyOf(call) === keyOf(point)).length;
    await recorder.aim({ ...point, occurrence: point.occurrence - made }, 'hold-request');
    request ??= execution.send(0);
    if (!(await untilTrapped(context, point, request))) break;
    unexplained.push(...(await look()));
    await recorder.aim({ ...point, occurrence: 1 }, 'hold');
    if (!(await untilTrapped(context, point, request))) break;
    const written = (await look()).map(({ table }) => table);
    if (traitsOf(point.protocol).hasTransactions) recorder.observed.add(point, written);
  }
  await recorder.tap.release('deliver');
  await (request ?? execution.send(0));
  await execution.rest();
  return [...unexplained, ...(await look())];
}
