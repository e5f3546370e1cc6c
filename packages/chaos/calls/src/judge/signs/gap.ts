import { groupsOf } from '@qflow/core';
import type { Graded, Violation } from '../../cases/violation.ts';
import {
  factOf,
  isRead,
  isStored,
  type LinePair,
  type Mismatch,
  mismatchOf,
  pairsIn,
  pathsIn,
  storedIn,
} from '../../instruments/effects/compare.ts';
import { ONCE, STATUS, STEP } from '../../instruments/effects/facts.ts';
import { spelt } from '../../instruments/effects/generated.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import type { Judging } from '../judging.ts';
import { graderOfRuns } from '../oracles/fault.ts';

/** An id of one new row: without the fault, and after the retry. */
type Move = readonly [from: string, to: string];

const DIGITS = /\d+/g;
const shapeOf = (text: string): string => text.replace(DIGITS, '#');
const numbersIn = (text: string): readonly string[] => (text.match(DIGITS) ?? []).map((one) => String(BigInt(one)));
const byNumber = new Intl.Collator('en', { numeric: true }).compare;
const valuesAt = (line: Line | undefined, path: string): readonly string[] =>
  (line?.fact.fields.get(path) ?? []).map((value) => spelt(value, 'renamed')).sort(byNumber);

export function hasOnlyGaps(violation: Violation, record: Judging<'retry'>): boolean {
  const { reply, runs, found, wasUntouched, isRewound, isRetried } = record;
  if (reply.outcome !== 'accepted' || !wasUntouched || violation.mismatch === undefined) return false;
  const grader = graderOfRuns(record);
  const mismatch = grader.grade(runs.whole, found);
  // A rewind also sets back a counter of ids that is no sequence, so no reference has shown its gaps.
  const mayDerive = isRewound && !isRetried;
  return isGap(mismatch, runs.whole, found, mayDerive) && !mismatch.extra.some((line) => grader.isInsistedOn(line));
}

/**
 * Whether a retry differs only in the ids of its new rows, and in the fields that point to those rows. The failed request must have
 * left nothing: a count that both attempts have raised may equal the new id, too.
 * @param mayDerive new rows and reads may also differ in other numbers, such as a check digit
 */
export function isGap(mismatch: Graded, whole: readonly Line[], found: readonly Line[], mayDerive: boolean): boolean {
  const ids = newIdsOf(mismatch, whole, found);
  const pairs = pairsIn(mismatch);
  const follows = (pair: LinePair): boolean => pathsIn(pair).every((path) => followsAt(pair, path, ids));
  if (!pairs.some(isStored) || pairs.some((pair) => pair.includes(undefined) || pointsElsewhere(pair, ids)))
    return false;
  if (pairs.every(follows)) return true;
  return (
    mayDerive && isRenumbered(mismatchOf(pairs.filter((pair) => factOf(pair).kind !== 'changed' || !follows(pair))))
  );
}

const zipped = (from: readonly string[], to: readonly string[]): readonly Move[] =>
  from.length === to.length ? from.map((one, at): Move => [one, to[at]!]).filter(([one, other]) => one !== other) : [];
const movesAt = ([expected, found]: LinePair, path: string): readonly Move[] =>
  zipped(numbersIn(valuesAt(expected, path).join()), numbersIn(valuesAt(found, path).join()));
const movesIn = (pair: LinePair): readonly Move[] =>
  [...factOf(pair).fields.keys()].flatMap((path) => (path.endsWith(STEP) ? [] : movesAt(pair, path)));
const isAmong = ([from, to]: Move, moves: readonly Move[]): boolean =>
  moves.some((one) => one[0] === from && one[1] === to);

/** The keys of the new rows, and the numbers that they have from an excused counter. */
function newIdsOf({ minor }: Graded, whole: readonly Line[], found: readonly Line[]): readonly Move[] {
  const ofCounters = minor.flatMap(({ pair }) => movesIn(pair));
  const keyOf = (line?: Line): string => line?.fact.newKey ?? '';
  const rows = [...whole, ...found].filter(({ fact }) => fact.kind === 'added');
  const usual = new Set(whole);
  return groupsOf(rows, ({ text }) => shapeOf(text)).flatMap((alike) => {
    alike.sort((one, other) => byNumber(keyOf(one), keyOf(other)));
    const ofRetry = alike.filter((line) => !usual.has(line));
    return alike
      .filter((line) => usual.has(line) && !minor.some(({ pair }) => pair[0] === line))
      .flatMap((line, at) => [
        ...zipped(numbersIn(keyOf(line)), numbersIn(keyOf(ofRetry[at]))),
        ...movesIn([line, ofRetry[at]]).filter((move) => isAmong(move, ofCounters)),
      ]);
  });
}

function followsAt(pair: LinePair, path: string, ids: readonly Move[]): boolean {
  const [expected, found] = pair.map((line) => shapeOf(valuesAt(line, path).join()));
  const moves = path === STATUS || path === ONCE ? [] : movesAt(pair, path);
  return expected === found && moves.length > 0 && moves.every((move) => isAmong(move, ids));
}

/** A column that had the id of a new row, and now has another. */
const pointsElsewhere = (pair: LinePair, ids: readonly Move[]): boolean =>
  pathsIn(pair)
    .flatMap((path) => movesAt(pair, path))
    .some((move) => ids.some(([from]) => from === move[0]) && !isAmong(move, ids));

/** Whether every row is there, and new rows and reads differ only in their numbers. */
export function isRenumbered(mismatch: Mismatch): boolean {
  const shapeOf = ({ text }: Line): string => text.replace(/\d+/g, '#');
  const isAlike = (expected: Line, found: Line): boolean =>
    shapeOf(expected) === shapeOf(found) &&
    (isRead(found) ? found.fact.status?.code === expected.fact.status?.code : found.fact.kind === 'added');
  return (
    storedIn(mismatch.extra).length > 0 &&
    pairsIn(mismatch).every(([expected, found]) => expected && found && isAlike(expected, found))
  );
}
