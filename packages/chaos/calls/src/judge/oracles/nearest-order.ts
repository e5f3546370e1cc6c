import { type Compared, compared, type Effect, type Graded } from '../../cases/violation.ts';
import { isRead, lineOf, linesIn, type Mismatch, pairsIn, pathsIn } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { noiseAmong } from '../../instruments/effects/noise.ts';
import { findsNothing } from '../../instruments/effects/status.ts';
import { getOrInsert } from '../../instruments/get-or-insert.ts';
import type { Grader } from '../grader.ts';
import type { Judging } from '../judging.ts';
import type { Ending, Expected, Order } from '../record.ts';
import { handsOutData } from '../signs/second-success.ts';
import { hasYielded } from './yielding.ts';

export const isAccepted = ({ replies }: Ending, index: number): boolean => replies[index]?.outcome === 'accepted';
export const isSerial = ({ order }: Order): boolean => order.length === 2;

/** A race beside the run without a race that it resembles most. */
export interface Comparison {
  readonly race: Ending;
  readonly expected: Expected;
  readonly grader: Grader;
  /** The runs that have accepted every request that the race has accepted. */
  readonly possible: readonly Order[];
  /** The possible runs, or the two serial orders where none is possible. */
  readonly candidates: readonly Order[];
  readonly nearest: Order;
  readonly mismatch: Graded;
  /** The lines of `mismatch` that have no excuse. */
  readonly differing: readonly Line[];
  /** The race differs only in stamps and change logs. */
  readonly isNoise: boolean;
  readonly evidence: Compared & { readonly effect: Effect };
}

const comparisons = new WeakMap<Judging<'race'>, Comparison>();

/** The oracle and the excuses share it. */
export const comparisonOf = (record: Judging<'race'>): Comparison =>
  getOrInsert(comparisons, record, () => compareWithNearest(record));

function compareWithNearest(record: Judging<'race'>): Comparison {
  const { expected, graderFor } = record;
  const replies = record.race.replies.map((reply, lane) =>
    reply && hasYielded(record, lane) ? { ...reply, outcome: 'refused' as const } : reply,
  );
  const race = { ...record.race, replies };
  const { endings, contested } = expected;
  const possible = endings.filter((ending) => [0, 1].every((index) => permits(ending, race, index, expected)));
  const candidates = possible.length > 0 ? possible : endings.filter(isSerial);
  const grader = graderFor({
    after: 'race',
    outcomes: candidates.map(({ lines }) => lines),
    others: endings.flatMap(({ lines }) => lines),
  });
  const { nearest, mismatch } = candidates
    .map((ending) => ({ nearest: ending, mismatch: grader.grade(ending.lines, race.lines) }))
    .reduce((best, next) => (distanceOf(next.mismatch) < distanceOf(best.mismatch) ? next : best));
  const effect = { after: 'race', differences: mismatch } as const;
  const evidence = { ...compared(mismatch, nearest.name), subject: contested, effect };
  const isNoise = noiseAmong(pairsIn(mismatch)) !== undefined;
  const differing = linesIn(mismatch);
  return { race, expected, grader, possible, candidates, nearest, mismatch, differing, isNoise, evidence };
}

function permits(ending: Ending, race: Ending, index: number, expected: Expected): boolean {
  const { requests } = expected;
  const reply = ending.replies[index];
  // The item is gone either way, unless the description counts on the refusal.
  const isSecondDelete =
    requests[index] === 'delete' &&
    findsNothing(reply) &&
    reply?.outcome !== 'refused' &&
    !handsOutData(race, expected);
  return requests[index] === 'read' || isSecondDelete || isAccepted(ending, index) || !isAccepted(race, index);
}

/** A row weighs more than any read, and a read more than any warning. */
export const distanceOf = (mismatch: Mismatch & Partial<Graded>): number =>
  pairsIn(mismatch).reduce(
    (sum, pair) => sum + (isRead(lineOf(pair)) ? 1 : 1_000) + pathsIn(pair).length,
    (mismatch.minor?.length ?? 0) / 1_000,
  );
