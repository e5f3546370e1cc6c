import { traitsOf } from '@qflow/protocols';
import { type Call, isAmong } from '../../instruments/trace/call.ts';
import type { Hold } from './holds.ts';
import type { Interleaving } from './interleave.ts';

/** A race that has run. */
export interface Raced extends Pick<Interleaving, 'steps' | 'wait'> {
  readonly hold: Hold;
}

const takesOrFreesLock = ({ shape }: Call): boolean => /\bfor (no key |key )?(update|share)\b|lock/.test(shape);

/**
 * Tells whether a race that has run stands for another hold of its pair, since no conflicting call lies between the two.
 *
 * A runs `select card; insert log; update card; insert receipt; commit`, and B changes that card too.
 * - Held after `select card`, A has let B run to its end. B has not used the table `log`, so a hold after `insert log` is the same race.
 * - Held after `update card`, A has made B wait for its lock. B would wait there during the hold after `insert receipt` too.
 *
 * Either of the two holds may have run first.
 *
 * @param calls those of the held entry without a race
 * @param logs the tables of change logs. The order of their entries is only a note, so it is worth no race of its own
 */
export function standsFor(raced: Raced, hold: Hold, calls: readonly Call[], logs: readonly string[]): boolean {
  const { steps, wait } = raced;
  if (raced.hold.held !== hold.held || [raced.hold, hold].some(({ action }) => action !== 'hold')) return false;
  const ofRaced = calls.indexOf(raced.hold.point);
  const ofHold = calls.indexOf(hold.point);
  const from = Math.min(ofRaced, ofHold);
  const to = Math.max(ofRaced, ofHold);
  if (from < 0 || to === from || !isOneTransaction(calls.slice(from, to + 1))) return false;

  const callsIn = (some: typeof steps, isHeld: boolean) =>
    some.flatMap(({ call, lane }) => (call !== undefined && (lane === hold.held) === isHeld ? call : []));
  const own = callsIn(steps, true);
  const others = callsIn(steps, false);
  if ([...own, ...others].some(({ isOfJob, error }) => isOfJob || error === 'deadlock')) return false;
  const between = calls.slice(from + 1, to + 1);
  // The other entry may have led it on another way, or into an error.
  const ran = own.slice(from + 1, to + 1);
  const isAsUsual = (call: Call, place: number): boolean =>
    ran[place]?.shape === call.shape && ran[place].outcome === 'ok' && ran[place].isEmpty === call.isEmpty;
  if (!between.every(isAsUsual) || between.some(takesOrFreesLock)) return false;

  const areHarmless = between.every((call) => commutes(call, others) || addsTo(logs, call));
  if (wait === undefined) return !others.some(takesOrFreesLock) && areHarmless;
  const releasedAt = steps.findLastIndex(({ kind }) => kind === 'fault');
  if (wait !== 'lock' || callsIn(steps.slice(0, releasedAt), false).some(({ isDurable }) => isDurable)) return false;
  if (ofRaced < ofHold) return true;
  // The earlier hold needs that lock already, so its own call must have taken it.
  const [waiting] = callsIn(steps.slice(releasedAt), false);
  const { writes, isEmpty } = hold.point;
  return areHarmless && !isEmpty && waiting?.writes.some((table) => isAmong(table, writes)) === true;
}

const addsTo = (tables: readonly string[], { shape, touches }: Call): boolean =>
  shape.startsWith('insert ') && touches.length === 1 && isAmong(touches[0]!, tables);

const isOneTransaction = (calls: readonly Call[]): boolean =>
  calls.every(
    ({ connection, isInTransaction, kind, mayWrite, protocol }) =>
      connection === calls[0]!.connection &&
      isInTransaction &&
      (kind === 'read' || kind === 'write') &&
      !mayWrite &&
      traitsOf(protocol).hasTransactions,
  );

/** No read commutes, since a view may hide its tables. Neither do two inserts into one table, since each draws the next id. */
function commutes(call: Call, others: readonly Call[]): boolean {
  const [table, ...more] = call.touches;
  if (call.kind !== 'write' || table === undefined || more.length > 0) return false;
  return !others.some(({ touches, writes }) => isAmong(table, [...touches, ...writes]));
}
