import { groupsOf } from '@qflow/core';
import { compared, type SecondSuccess, type Violation, withEffect } from '../../cases/violation.ts';
import {
  areEqual,
  compare,
  isRead,
  isStored,
  type LinePair,
  type Mismatch,
  pairsIn,
  pathsIn,
  pathsThatDiffer,
  storedIn,
} from '../../instruments/effects/compare.ts';
import { STATUS } from '../../instruments/effects/facts.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { noiseIn } from '../../instruments/effects/noise.ts';
import { isQueried } from '../../instruments/effects/roles.ts';
import { LETTERS } from '../../instruments/harness/execution.ts';
import type { Grader } from '../grader.ts';
import type { Judging } from '../judging.ts';
import { minorIn } from '../notes.ts';
import type { Ending, Expected, Order } from '../record.ts';
import { sameTimesIn } from '../signs/same-times.ts';
import { judgeSecondSuccess } from '../signs/second-success.ts';
import { type Comparison, comparisonOf, distanceOf, isAccepted, isSerial } from './nearest-order.ts';

const WRONG_DATA: SecondSuccess = { isDataRight: false, isHarmless: false, lost: [] };

/**
 * Judges the stored state after a race, by comparing it with runs without a race.
 *
 * Two purchases A and B of 60 cents meet a card of 100. There are five such runs: A then B, B then A, A alone, B alone, and neither.
 * In both serial orders the card ends at 40, and the second purchase is refused. A race may also refuse both, as after a deadlock,
 * and must then equal "neither". But no run accepts both, so a race that does is wrong whatever it has stored.
 *
 * A race is right if its stores and reads equal those of a run that has accepted every request that the race has accepted.
 * Otherwise the first rule below that fits names the violation.
 */
export function judgeRace(record: Judging<'race'>): readonly Violation[] {
  const comparison = comparisonOf(record);
  return bothAccepted(comparison) ?? soundState(comparison) ?? staleRead(comparison) ?? noSerialOrder(comparison);
}

/** Undefined where the rule does not fit. */
type Judgement = readonly Violation[] | undefined;

/** The race has accepted a request that every other run refuses. */
function bothAccepted(comparison: Comparison): Judgement {
  const { race, expected, grader, possible, nearest, differing, isNoise, evidence } = comparison;
  if (possible.length > 0) return undefined;
  const loser = isAccepted(nearest, 0) ? 1 : 0;
  const data = differing.length === 0 ? judgeSecondSuccess(race, expected, grader) : WRONG_DATA;
  const violation = {
    rule: 'both-accepted',
    loser: LETTERS[loser],
    isOtherAccepted: isAccepted(race, 1 - loser),
    ...data,
    expected: nearest.replies[loser]!.code,
    status: race.replies[loser]!.code,
    ...evidence,
    ...(isNoise && { besideNoise: judgeSecondSuccess(...bothWithoutNoise(comparison), grader) }),
  } as const;
  return [violation];
}

/** The state is right under the masks. The responses may still be wrong, and so may times that the masks hide. */
function soundState({
  race,
  expected,
  grader,
  candidates,
  nearest,
  mismatch,
  differing,
  evidence,
}: Comparison): Judgement {
  if (differing.length > 0) return undefined;
  const notes = withEffect(evidence.effect, minorIn(mismatch, nearest.name));
  const violations = [...judgeBodies(race, expected, grader), ...notes];
  const matching = candidates.filter(({ lines }) => grader.matches(lines, race.lines));
  const times = grader.grade([], sameTimesIn(race, matching));
  if (times.extra.length === 0) return violations;
  const effect = { after: 'race', differences: times } as const;
  return [
    { rule: 'no-serial-order', ...compared(times, nearest.name), subject: evidence.subject, effect },
    ...violations,
  ];
}

/** The data is right, but a read shows an old copy from a cache. */
function staleRead({ race, grader, differing, evidence }: Comparison): Judgement {
  const isCachedCopy = (line: Line): boolean =>
    grader.isCopy(line) && (line.fact.expires !== undefined || isQueried(line.fact, race.lines));
  const hasData = !storedIn(race.lines).every(grader.isCopy);
  const isStale = differing.some(isRead) && storedIn(differing).every(isCachedCopy) && hasData;
  return isStale ? [{ rule: 'stale-read', after: 'race', ...evidence }] : undefined;
}

/** Any other difference, such as a lost update. */
function noSerialOrder(comparison: Comparison): readonly Violation[] {
  const { expected, grader, mismatch, isNoise, evidence } = comparison;
  // Noise fails no race, so the responses decide.
  const ofBodies = isNoise ? judgeBodies(...bothWithoutNoise(comparison), grader) : [];
  return [...ofBodies, { rule: 'no-serial-order', isMerge: isMerge(mismatch, expected.endings), ...evidence }];
}

const bothWithoutNoise = ({ race, expected }: Comparison): [Ending, Expected] => [
  withoutNoise(race),
  { ...expected, endings: expected.endings.map(withoutNoise) },
];

const withoutNoise = <End extends Ending>(ending: End): End => ({
  ...ending,
  lines: ending.lines.filter((line) => noiseIn([undefined, line]) === undefined),
});

/**
 * A mapper writes only the columns that differ from its read. So where two requests edit one row, a change of one may stay that the
 * other would have set back. No write is lost then.
 */
function isMerge(mismatch: Mismatch, endings: readonly Order[]): boolean {
  const alone = groupsOf(
    endings.filter(({ order }) => order.length === 1),
    ({ name }) => name,
  ).map(([first]) => first.lines);
  const rows = pairsIn(mismatch).filter((pair) => isStored(pair) && noiseIn(pair) === undefined);
  const keepsOneChange = ([expected, found]: LinePair): boolean => {
    if (found?.fact.kind !== 'changed' || !found.fact.row) return false;
    const edits = alone.map((lines) =>
      lines.find(({ name, fact }) => name === found.name && fact.row === found.fact.row),
    );
    const isOfOne = (path: string): boolean => {
      const values = edits.flatMap((edit) => edit!.fields.get(path) ?? []);
      return values.length === 1 && values[0] === found.fields.get(path) && !expected?.fields.has(path);
    };
    return edits.length === 2 && !edits.includes(undefined) && pathsThatDiffer(expected, found).every(isOfOne);
  };
  return rows.length > 0 && rows.every(keepsOneChange);
}

/**
 * With sound state, a body mostly differs because it was read after the commit and shows the other request.
 * But a second request that changes nothing and gets another body has been refused, and two requests cannot both be the first.
 */
function judgeBodies(race: Ending, expected: Expected, grader: Grader): readonly Violation[] {
  const { requests, endings, contested: subject } = expected;
  const serial = endings.filter((one) => isSerial(one) && isAccepted(one, 0) && isAccepted(one, 1));
  if (serial.length === 0 || !requests.every((kind, index) => kind === 'write' && isAccepted(race, index))) return [];
  if (serial.some(({ responses }) => areEqual(responses, race.responses))) return [];
  const hasRefused = ({ order: [first], lines, responses }: Order): boolean => {
    const alone = endings.find(({ order }) => order.length === 1 && order[0] === first);
    if (alone === undefined || !grader.matches(alone.lines, lines)) return false;
    // 201 and 200 for the same body tell how a record came to be, and refuse nobody.
    const differsInBody = pairsIn(compare(responses, race.responses)).some((pair) =>
      pathsIn(pair).some((path) => path !== STATUS),
    );
    return differsInBody && alone.responses.every(({ text }) => race.responses.some((one) => one.text === text));
  };
  const [nearest] = serial
    .map(({ name, responses }) => compared(compare(responses, race.responses), name))
    .sort((one, other) => distanceOf(one.mismatch) - distanceOf(other.mismatch));
  if (nearest === undefined) throw new TypeError('a race has no serial order');
  const data = judgeSecondSuccess(race, expected, grader);
  return [{ rule: 'both-won', ...nearest, subject, ...data, isRefusedInTurn: serial.every(hasRefused) }];
}
