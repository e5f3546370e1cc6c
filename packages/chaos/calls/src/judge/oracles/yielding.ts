/**
 * Decides whether a call that has returned from a race without any write has rightly left the work to the other.
 *
 * A sweeper that finds the lock taken may return, since its work waits in the database. So may a function, whose value tells its caller.
 * But `credit(card, 50)` brings its work along. If two such tasks add 100 one after the other, and one of them gives up after a
 * conflict, its 50 are lost.
 */
import { factOf, isStored, type LinePair, pairsIn } from '../../instruments/effects/compare.ts';
import { noiseIn } from '../../instruments/effects/noise.ts';
import { isAmong } from '../../instruments/trace/call.ts';
import { verbOf } from '../../instruments/trace/statement.ts';
import type { Judging } from '../judging.ts';
import { movesNumber } from '../signs/amounts.ts';

export function hasYielded(record: Judging<'race'>, lane: number): boolean {
  const { name, bringsWork, calls = [] } = record.lanes?.[lane] ?? {};
  if (bringsWork === undefined || calls.some(verbOf)) return false;
  if (!bringsWork) return true;

  const work = workAsSecond(lane, record);
  if (name !== record.lanes?.[1 - lane]?.name) return work.length === 0;
  // As the second run it takes other rows, which still wait for the next run.
  if (work.some((pair) => pair[0] === undefined && factOf(pair).kind !== 'added')) return true;
  const hasMetConflict = calls.some(({ kind, touches }) =>
    work.some((pair) => kind === 'write' && isAmong(factOf(pair).subject, touches)),
  );
  // A lock may well exist to skip a second run, unless that run moves an amount.
  return hasMetConflict ? work.length === 0 : !work.some(movesNumber);
}

/** The data that the entry of a lane adds to that of the other when it runs second. */
function workAsSecond(lane: number, { expected: { endings }, graderFor }: Judging<'race'>): readonly LinePair[] {
  const [alone, both] = [1, 2].map((length) =>
    endings.find(({ order }) => order.length === length && order[0] === 1 - lane),
  );
  if (alone === undefined || both === undefined) return [];
  const grader = graderFor({ after: 'fault', outcomes: [alone.lines, both.lines], calls: both.calls ?? [] });
  return pairsIn(grader.grade(alone.lines, both.lines)).filter(
    (pair) => isStored(pair) && factOf(pair).kind !== 'shared' && noiseIn(pair) === undefined,
  );
}
