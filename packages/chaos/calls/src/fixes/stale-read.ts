import type { Rerun } from '../cases/case.ts';
import { hasCall } from '../cases/steps.ts';
import { idOf } from '../findings/identity.ts';
import type { Occurrence } from '../findings/occurrence.ts';
import { isFailure } from '../findings/policy.ts';
import { wrongRowsIn } from '../findings/wrong-rows.ts';
import { type Call, isAmong, isSame } from '../instruments/trace/call.ts';

const MOST_TRIES = 8;

/** The reads of the held request up to its hold, in tables that the other request writes. */
export function checksBefore(
  { requests = [] }: Occurrence,
  { held, point }: NonNullable<Rerun['hold']>,
): readonly Call[] {
  const calls = requests[held]?.calls ?? [];
  const written = requests[1 - held]?.calls.flatMap(({ writes }) => writes) ?? [];
  return calls
    .slice(0, calls.findIndex((call) => isSame(call, point)) + 1)
    .filter(({ kind, isOfJob }) => kind === 'read' && isOfJob === point.isOfJob)
    .filter(({ touches }) => touches.some((table) => isAmong(table, written)));
}

/**
 * Finds the read that goes stale in a race: the earliest one after which a hold shows that race.
 *
 * A request finds a bin, and its `save()` reads the bin once more before the update. A hold after either read loses an update, so
 * the later read is not the cause. The search moves the hold back from read to read, until the race no longer shows.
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
  for (const read of checksBefore(occurrence, hold).toReversed().slice(0, MOST_TRIES)) {
    if (!isSame(read, hold.point) && !(await showsRace(read))) break;
    earliest = read;
  }
  const stopping = stoppingReadOf(occurrence, hold.held);
  const stale = checksBefore(occurrence, hold).find(
    (read) => read === earliest || (stopping && isSame(read, stopping)),
  );
  const staleRead = occurrence.steps
    .filter(hasCall)
    .find(({ lane, call }) => lane === hold.held && stale !== undefined && isSame(call, stale));
  return { ...occurrence, staleRead };
}

/** Of an error: the read that stops a request when it runs second. A later check may keep a hold there from showing that error. */
function stoppingReadOf({ violation, callsAsSecond }: Occurrence, lane: number): Call | undefined {
  const calls = violation.rule === 'error-in-race' ? (callsAsSecond?.[lane] ?? []) : [];
  return calls.some(({ kind }) => kind === 'write') ? undefined : calls.findLast(({ kind }) => kind === 'read');
}

const tablesOf = (occurrence: Occurrence): string =>
  [...new Set(wrongRowsIn(occurrence).map(({ table }) => table))].join();

/** An earlier hold may damage other columns of the same rows. */
const isAlike = (one: Occurrence, other: Occurrence): boolean =>
  idOf(one) === idOf(other) ||
  (one.violation.rule === other.violation.rule && tablesOf(one) !== '' && tablesOf(one) === tablesOf(other));
