import { groupsOf } from '@qflow/core';
import {
  type Compared,
  compared,
  type Effect,
  minorIn,
  type SecondSuccess,
  type Violation,
  withEffect,
} from '../../cases/violation.ts';
import {
  areEqual,
  compare,
  isRead,
  isStored,
  type LinePair,
  lineOf,
  linesIn,
  type Mismatch,
  pairsIn,
  pathsIn,
  pathsThatDiffer,
  storedIn,
} from '../../instruments/effects/compare.ts';
import { STATUS } from '../../instruments/effects/facts.ts';
import { type Graded, type Grader, isQueried } from '../../instruments/effects/grader.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isNamedAmount } from '../../instruments/effects/names.ts';
import { noiseAmong, noiseIn } from '../../instruments/effects/noise.ts';
import { isSent, isWrittenBy } from '../../instruments/effects/roles.ts';
import { sameTimesIn } from '../../instruments/effects/same-times.ts';
import { findsNothing } from '../../instruments/effects/status.ts';
import { LETTERS } from '../../instruments/harness/execution.ts';
import type { Ending, Expected, Order } from './endings.ts';
import { isSoundMix, type MidJob } from './mid-job.ts';
import { handsOutToken, judgeSecondSuccess } from './second-success.ts';

const WRONG_DATA: SecondSuccess = { isDataRight: false, isHarmless: false, lost: [] };

const isAccepted = ({ replies }: Ending, index: number): boolean => replies[index]?.outcome === 'accepted';
const isSerial = ({ order }: Order): boolean => order.length === 2;

/** A race beside the run without a race that it resembles most. */
interface Comparison {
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
export function judgeState(race: Ending, expected: Expected, midJob?: MidJob): readonly Violation[] {
  const comparison = compareWithNearest(race, expected);
  return (
    overtakenJob(comparison, midJob) ??
    bothAccepted(comparison) ??
    soundState(comparison) ??
    repeatedMessage(comparison) ??
    unpausedJob(comparison) ??
    staleRead(comparison) ??
    noSerialOrder(comparison)
  );
}

function compareWithNearest(race: Ending, expected: Expected): Comparison {
  const { endings, contested } = expected;
  const possible = endings.filter((ending) => [0, 1].every((index) => permits(ending, race, index, expected)));
  const candidates = possible.length > 0 ? possible : endings.filter(isSerial);
  const grader = expected.graderFor({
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

/** Undefined where the rule does not fit. */
type Judgement = readonly Violation[] | undefined;

/** A request has run before or in the middle of the other's job. That order is sound, although no serial run has it. */
function overtakenJob(comparison: Comparison, midJob: MidJob | undefined): Judgement {
  const { race, expected, grader, possible, differing, evidence } = comparison;
  if (differing.length === 0) return undefined;
  const hasOneOrder = expected.endings.every(({ order }) => order[0] === 0);
  const isBeforeJob = possible.length === 0 && hasOneOrder && differing.some(expected.isOfUnpausedJob);
  const isInJob = midJob !== undefined && mixesOrders(comparison, midJob);
  return isInJob || isBeforeJob || hasDroppedResult(race, possible, grader)
    ? [{ rule: 'late-job', ...evidence }]
    : undefined;
}

function mixesOrders(
  { race, expected: { endings }, grader, mismatch, differing }: Comparison,
  midJob: MidJob,
): boolean {
  if (storedIn(differing).length === 0) return false;
  // An acknowledged request that has left no trace is lost.
  const losesRequest = endings.some(
    ({ order, lines }) =>
      order.length === 1 && isAccepted(race, order[0] === 0 ? 1 : 0) && grader.matches(lines, race.lines),
  );
  const serial = endings.filter(isSerial).map(({ lines }) => lines);
  return !losesRequest && isSoundMix(mismatch, race.lines, midJob, serial);
}

/** The race has accepted a request that every other run refuses. That is harmless only for the likes of a second DELETE. */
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
  return [data.isHarmless ? { ...violation, rule: 'deleted-twice' } : violation];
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

/** The only difference is a mail or a webhook that went out once more. */
const repeatedMessage = ({ grader, mismatch: { missing, extra }, evidence }: Comparison): Judgement =>
  missing.length === 0 && extra.every(grader.isMessage)
    ? [{ rule: 'repeated-message', repeats: extra, ...evidence }]
    : undefined;

/** Only a job writes the rows that differ, and no run without a race could put that job off. */
function unpausedJob({ expected, differing, evidence }: Comparison): Judgement {
  const stored = storedIn(differing);
  return stored.length > 0 && stored.every(expected.isOfUnpausedJob) ? [{ rule: 'late-job', ...evidence }] : undefined;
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
 * A job may call another service, find its row changed, and drop the result. The stores are then those of one order, and the calls
 * those of another. A payment whose record is dropped is lost.
 */
function hasDroppedResult({ lines, calls = [] }: Ending, possible: readonly Order[], grader: Grader): boolean {
  const isCallOfJob = (line: Line): boolean =>
    isSent(line.fact) &&
    calls.some((call) => call.isOfJob && isWrittenBy(line.fact, call)) &&
    !grader.isInsistedOn(line) &&
    ![...line.fields.keys()].some(isNamedAmount);
  return [isCallOfJob, (line: Line) => !isCallOfJob(line)].every((isPart) =>
    possible.some((ending) => grader.matches(ending.lines.filter(isPart), lines.filter(isPart))),
  );
}

function permits(ending: Ending, race: Ending, index: number, { requests }: Expected): boolean {
  const reply = ending.replies[index];
  // The item is gone either way, unless the description counts on the refusal.
  const isSecondDelete =
    requests[index] === 'delete' && findsNothing(reply) && reply?.outcome !== 'refused' && !handsOutToken(race);
  return requests[index] === 'read' || isSecondDelete || isAccepted(ending, index) || !isAccepted(race, index);
}

/** A row weighs more than any read, and a read more than any warning. */
const distanceOf = (mismatch: Mismatch & Partial<Graded>): number =>
  pairsIn(mismatch).reduce(
    (sum, pair) => sum + (isRead(lineOf(pair)) ? 1 : 1_000) + pathsIn(pair).length,
    (mismatch.minor?.length ?? 0) / 1_000,
  );

/**
 * With sound state, a body mostly differs because it was read after the commit and shows the other request. That is a note.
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
  if (!serial.every(hasRefused)) return [{ rule: 'response-in-race', ...nearest, subject }];
  return [{ rule: 'both-won', ...nearest, subject, ...judgeSecondSuccess(race, expected, grader) }];
}
