import { groupsOf } from '@qflow/core';
import { compared, minorIn, type SecondSuccess, type Violation, withEffect } from '../../cases/violation.ts';
import {
  areEqual,
  compare,
  isRead,
  isStored,
  type LinePair,
  linesIn,
  type Mismatch,
  pairsIn,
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

/** The state has to be that of a run which has acknowledged every request that the race has. */
export function judgeState(race: Ending, expected: Expected, midJob?: MidJob): readonly Violation[] {
  const { endings, contested: subject, isOfUnpausedJob } = expected;
  const possible = endings.filter((ending) => [0, 1].every((index) => permits(ending, race, index, expected)));
  const candidates = possible.length > 0 ? possible : endings.filter(isSerial);
  const grader = expected.graderFor({
    after: 'race',
    outcomes: candidates.map(({ lines }) => lines),
    others: endings.flatMap(({ lines }) => lines),
  });
  const { ending, mismatch } = candidates
    .map((one) => ({ ending: one, mismatch: grader.grade(one.lines, race.lines) }))
    .reduce((nearest, next) => (distanceOf(next.mismatch) < distanceOf(nearest.mismatch) ? next : nearest));
  const effect = { after: 'race', differences: mismatch } as const;
  const evidence = { ...compared(mismatch, ending.name), subject, effect };
  const isNoise = noiseAmong(pairsIn(mismatch)) !== undefined;
  const isMix = (): boolean =>
    midJob !== undefined &&
    storedIn(linesIn(mismatch)).length > 0 &&
    // An acknowledged request that has left no trace is lost.
    !endings.some(
      ({ order, lines }) => order.length === 1 && isAccepted(race, 1 - order[0]!) && grader.matches(lines, race.lines),
    ) &&
    isSoundMix(
      mismatch,
      race.lines,
      midJob,
      endings.filter(isSerial).map(({ lines }) => lines),
    );
  const isBeforeJob =
    possible.length === 0 &&
    linesIn(mismatch).length > 0 &&
    endings.every(({ order }) => order[0] === 0) &&
    linesIn(mismatch).some(isOfUnpausedJob);
  if (isMix() || isBeforeJob || (linesIn(mismatch).length > 0 && hasDroppedResult(race, possible, grader)))
    return [{ rule: 'late-job', ...evidence }];
  if (possible.length === 0) {
    const loser = isAccepted(ending, 0) ? 1 : 0;
    const statuses = { expected: ending.replies[loser]!.code, status: race.replies[loser]!.code };
    const data = linesIn(mismatch).length === 0 ? judgeSecondSuccess(race, expected, grader) : WRONG_DATA;
    const ofOtherData =
      isNoise && judgeSecondSuccess(withoutNoise(race), { ...expected, endings: endings.map(withoutNoise) }, grader);
    const violation = {
      rule: 'both-accepted',
      loser: LETTERS[loser],
      isOtherAccepted: isAccepted(race, 1 - loser),
      ...data,
      ...statuses,
      ...evidence,
      ...(ofOtherData && { besideNoise: ofOtherData }),
    } as const;
    return [data.isHarmless ? { ...violation, rule: 'deleted-twice' } : violation];
  }

  const differing = linesIn(mismatch);
  if (differing.length === 0) {
    const violations = [...judgeBodies(race, expected, grader), ...withEffect(effect, minorIn(mismatch, ending.name))];
    const times = grader.grade(
      [],
      sameTimesIn(
        race,
        candidates.filter(({ lines }) => grader.matches(lines, race.lines)),
      ),
    );
    if (times.extra.length === 0) return violations;
    return [
      { rule: 'no-serial-order', ...compared(times, ending.name), subject, effect: { ...effect, differences: times } },
      ...violations,
    ];
  }
  const stored = storedIn(differing);
  if (mismatch.missing.length === 0 && mismatch.extra.every(grader.isMessage))
    return [{ rule: 'repeated-message', repeats: mismatch.extra, ...evidence }];
  if (stored.length > 0 && stored.every(isOfUnpausedJob)) return [{ rule: 'late-job', ...evidence }];
  const isStale =
    differing.some(isRead) &&
    stored.every(
      (line) => grader.isCopy(line) && (line.fact.expires !== undefined || isQueried(line.fact, race.lines)),
    ) &&
    !storedIn(race.lines).every(grader.isCopy);
  if (isStale) return [{ rule: 'stale-read', after: 'race', ...evidence }];
  const violation: Violation = { rule: 'no-serial-order', isMerge: isMerge(mismatch, endings), ...evidence };
  // Noise fails no race, so the responses decide.
  const ofBodies = isNoise
    ? judgeBodies(withoutNoise(race), { ...expected, endings: endings.map(withoutNoise) }, grader)
    : [];
  return [...ofBodies, violation];
}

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
    (sum, pair) => sum + (isRead((pair[0] ?? pair[1])!) ? 1 : 1_000) + pathsThatDiffer(...pair).length,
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
      pathsThatDiffer(...pair).some((path) => path !== STATUS),
    );
    return differsInBody && alone.responses.every(({ text }) => race.responses.some((one) => one.text === text));
  };
  const [nearest] = serial
    .map(({ name, responses }) => compared(compare(responses, race.responses), name))
    .sort((one, other) => distanceOf(one.mismatch) - distanceOf(other.mismatch));
  if (!serial.every(hasRefused)) return [{ rule: 'response-in-race', ...nearest!, subject }];
  return [{ rule: 'both-won', ...nearest!, subject, ...judgeSecondSuccess(race, expected, grader) }];
}
