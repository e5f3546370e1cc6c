import { isNonEmpty, type NonEmpty } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { type Call, hasData, isSameTable, keyOf } from './call.ts';

/** Calls that one service repeats while no request runs. Timers of the same period count as one. */
export interface Timer {
  readonly periodMs: number;
  /** Of one tick, in their order. */
  readonly calls: Readonly<NonEmpty<Call>>;
}

/** Two periods that differ by less than this factor are the same. */
const ALIKE = 1.3;
/** A tick may set and clear a flag with one statement. Further repeats are a loop. */
const MOST_REPEATS = 2;

/** Whether a call may see the change that another has made. A script or a function may look anywhere, and a publish nowhere. */
export const sees = (call: Call, { dependency, writes }: Call): boolean =>
  call.dependency === dependency &&
  writes.length > 0 &&
  !(traitsOf(call.protocol).isBroker && call.kind === 'write') &&
  (!traitsOf(call.protocol).hasTransactions ||
    ((call.mayWrite === true || call.isBlocking) && call.touches.length === 0) ||
    call.touches.some((table) => writes.some((one) => isSameTable(one, table))));

export const meets = (call: Call, others: readonly Call[]): boolean =>
  others.some((other) => sees(call, other) || sees(other, call));

export const gapsMsOf = (calls: readonly Call[]): readonly number[] =>
  calls.slice(1).map(({ startNs }, at) => (startNs - calls[at]!.startNs) / 1e6);

export const longestGapMs = (calls: readonly Call[]): number => Math.max(0, ...gapsMsOf(calls));

/** @param idle the repeated calls of a time without requests */
export function timersIn(idle: readonly Call[], periodMsOf: (call: Call) => number): readonly Timer[] {
  const groups: NonEmpty<Call>[] = [];
  for (const call of idle.filter((one) => hasData(one) && !one.isBlocking && one.outcome === 'ok')) {
    const isAlike = ([first]: NonEmpty<Call>): boolean =>
      first.caller === call.caller && Math.abs(Math.log(periodMsOf(first) / periodMsOf(call))) < Math.log(ALIKE);
    const group = groups.find(isAlike);
    if (group === undefined) groups.push([call]);
    else group.push(call);
  }
  return groups.flatMap((calls) => {
    const periodMs = Math.max(...calls.map(periodMsOf));
    const tick = tickOf(calls, periodMs);
    return isNonEmpty(tick) ? { periodMs, calls: tick } : [];
  });
}

/** A tick begins after the longest silence. The listening may have ended within it, so the earlier calls follow. */
function tickOf(all: readonly Call[], periodMs: number): Call[] {
  const from = gapsMsOf(all).indexOf(longestGapMs(all)) + 1;
  const tick: Call[] = [];
  for (const call of [...all.slice(from), ...all.slice(0, from)]) {
    const same = tick.filter((one) => keyOf(one) === keyOf(call));
    const isNear = (one: Call): boolean =>
      one.from === call.from && Math.abs(call.startNs - one.startNs) / 1e6 < periodMs / 4;
    if (same.length < MOST_REPEATS && same.every(isNear))
      tick.push({ ...call, occurrence: same.length + 1, isPoll: true, isOfJob: true, isOfTimer: true });
  }
  return tick;
}
