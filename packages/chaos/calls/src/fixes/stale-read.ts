import type { Rerun } from '../cases/case.ts';
import { hasCall } from '../cases/steps.ts';
import { idOf } from '../findings/identity.ts';
import type { Occurrence } from '../findings/occurrence.ts';
import { wrongRowsIn } from '../findings/wrong-rows.ts';
import { type Call, isAmong, isSame } from '../instruments/trace/call.ts';
import { isFailure } from '../judge/levels.ts';

const MOST_TRIES = 8;

type Hold = NonNullable<Rerun['hold']>;

const isCheckOf = ({ kind, touches }: Call, written: readonly string[]): boolean =>
  kind === 'read' && touches.some((one) => isAmong(one, written));

/** The calls of the held request up to its hold: its commits, and its reads of tables that the other request writes. */
function pointsBefore({ requests = [] }: Occurrence, { held, point }: Hold): readonly Call[] {
  const calls = requests[held]?.calls ?? [];
  const written = requests[1 - held]?.calls.flatMap(({ writes }) => writes) ?? [];
  return calls
    .slice(0, calls.findIndex((call) => isSame(call, point)) + 1)
    .filter((call) => call.isOfJob === point.isOfJob && (call.isDurable || isCheckOf(call, written)));
}

export const checksBefore = (occurrence: Occurrence, hold: Hold): readonly Call[] =>
  pointsBefore(occurrence, hold).filter(({ kind }) => kind === 'read');

/** Under a snapshot, as in InnoDB, a read may be stale although it follows the hold. */
export function checkAfter({ requests = [] }: Occurrence, { held, point }: Hold): Call | undefined {
  const calls = requests[held]?.calls ?? [];
  const written = requests[1 - held]?.calls.flatMap(({ writes }) => writes) ?? [];
  const later = calls.slice(calls.findIndex((call) => isSame(call, point)) + 1);
  return later.find((call) => point.isInTransaction && isCheckOf(call, written));
}

/**
 * Finds the read that goes stale in a race: the earliest one after which a hold shows that race.
 *
 * A request finds a bin, and its `save()` reads the bin once more before the update. A hold after either read loses an update, so
 * the later read is not the cause. The search moves the hold back from read to read, until the race no longer shows.
 * If the last hold that shows it follows a commit, the race is about that commit, and no read has gone stale.
 */
export async function withStaleRead(occurrence: Occurrence, rerun: Rerun): Promise<Occurrence> {
  const { hold } = rerun;
  if (hold === undefined) return occurrence;
  async function showsRace(point: Call): Promise<boolean> {
    const { violations = [], steps = [] } = (await rerun.attempt({ hold: { held: hold!.held, point } })) ?? {};
    return violations.some(
      (violation) => isFailure(violation) && isAlike(occurrence, { ...occurrence, violation, steps }),
    );
  }
  let earliest: Call | undefined;
  for (const point of pointsBefore(occurrence, hold).toReversed().slice(0, MOST_TRIES)) {
    if (!isSame(point, hold.point) && !(await showsRace(point))) break;
    earliest = point;
  }
  const stopping = stoppingReadOf(occurrence, hold.held);
  const stale = checksBefore(occurrence, hold).find(
    (read) => read === earliest || (stopping && isSame(read, stopping)),
  );
  const stepOf = (wanted: Call | undefined) =>
    occurrence.steps.filter(hasCall).find(({ lane, call }) => lane === hold.held && wanted && isSame(call, wanted));
  if (stale !== undefined) return { ...occurrence, staleRead: stepOf(stale) };
  // The case itself may have held its statement before the commit, when the other request could not see it yet.
  const isAfterCommit = earliest !== undefined && (!isSame(earliest, hold.point) || (await showsRace(earliest)));
  return isAfterCommit ? { ...occurrence, earlyCommit: stepOf(earliest) } : occurrence;
}

/** A later check may keep a hold after this read from showing the race, as where the stock of a test suffices for one order. */
function stoppingReadOf(occurrence: Occurrence, lane: number): Call | undefined {
  return isStoppedAsSecond(occurrence, lane) ? occurrence.callsAsSecond![lane]!.findLast(isRead) : undefined;
}

const isRead = ({ kind }: Call): boolean => kind === 'read';

/** Whether a check refuses it after the other request. Its very first read does not count: that is its session, which others do not share. */
export function isStoppedAsSecond({ callsAsSecond }: Occurrence, lane: number): boolean {
  const calls = callsAsSecond?.[lane] ?? [];
  return calls.filter(isRead).length > 1 && !calls.some(({ kind }) => kind === 'write');
}

const tablesOf = (occurrence: Occurrence): string =>
  [...new Set(wrongRowsIn(occurrence).map(({ table }) => table))].join();

/** An earlier hold may damage other columns of the same rows. */
const isAlike = (one: Occurrence, other: Occurrence): boolean =>
  idOf(one) === idOf(other) ||
  (one.violation.rule === other.violation.rule && tablesOf(one) !== '' && tablesOf(one) === tablesOf(other));
