import { sortBy, sumBy } from 'es-toolkit';
import { changesNumber } from '../../instruments/effects/guesses.ts';
import { type Call, hasData, keyOf } from '../../instruments/trace/call.ts';
import { isTurn } from '../../instruments/trace/unscheduled.ts';

/**
 * `cut`: the call never arrives. `error`: the dependency refuses it. `lost`: it happens, and its response is lost.
 * `killed`: it happens, and its caller dies. `slow`: its caller waits, while the jobs go on.
 * `killed before`: its caller dies, and it never arrives. `outage`: the dependency is down from this call until the request ends.
 */
export type CallFault = 'error' | 'cut' | 'lost' | 'killed' | 'slow' | 'killed before' | 'outage';

/** The number of faults in a row: more than the connections of the usual pools, which have up to 20. */
export const SERIES = 21;

export const isKill = (fault: string): boolean => fault === 'killed' || fault === 'killed before';

export interface PlannedFault {
  readonly point: Call;
  readonly fault: CallFault;
  readonly rank: number;
  readonly isEquivalent: boolean;
}

/** A kill costs a start, so it comes after the faults that find the same bugs sooner. */
const ranksAtDurableCall: Readonly<Record<CallFault, number>> = {
  error: 0,
  lost: 1,
  slow: 1,
  killed: 2,
  'killed before': 2,
  cut: 3,
  outage: 4,
};

/**
 * Every fault at every call. A call that is not durable leaves nothing: the loss of its response equals a cut, and a death after it
 * equals one after the durable call before. An error may be swallowed anywhere, so each distinct call gets one.
 */
export function faultsAt(calls: readonly Call[]): readonly PlannedFault[] {
  const hasJobs = calls.some(({ isOfJob, isDurable }) => isOfJob && isDurable);
  return calls.flatMap((point, place) => {
    const { isPoll, isDurable, isOfJob, kind } = point;
    const earlier = calls.slice(0, place);
    const since = earlier.slice(earlier.findLastIndex((one) => one.isDurable && one.caller === point.caller) + 1);
    const isAhead =
      hasJobs && isDurable && !isOfJob && calls.slice(place + 1).some((one) => one.isDurable && !one.isOfJob);
    // In a loop, the second and the last round stand for those between.
    const isMidLoop = point.occurrence > 2 && calls.slice(place + 1).some((one) => keyOf(one) === keyOf(point));
    const tells = (fault: CallFault): boolean => {
      // Any turn may be a write, and an outage at the next one leaves the same as a death.
      if (isTurn(point)) return fault !== 'killed';
      if (fault === 'outage') return point === lastWriteTo(point, calls);
      if (isDurable) return !isMidLoop;
      if (fault === 'error') return hasData(point) && !since.some((one) => keyOf(one) === keyOf(point));
      if (fault !== 'cut' || (!hasData(point) && kind !== 'begin')) return false;
      return !since.some(
        (one) => one.caller === point.caller && one.dependency === point.dependency && one.kind === kind,
      );
    };
    // A poll has begun before the request, so only its response can be faulted. No database refuses to begin or to roll back.
    const faults: readonly CallFault[] = [
      ...(isPoll ? [] : hasData(point) && !point.cannotFail ? (['error', 'cut'] as const) : (['cut'] as const)),
      ...(point.isOneWay ? [] : (['lost'] as const)),
      'killed',
      ...(isAhead ? (['slow'] as const) : []),
      ...(mayFollowOneWay(point, calls) ? (['killed before'] as const) : []),
      ...(!isOfJob && hasData(point) ? (['outage'] as const) : []),
    ];
    const rankOf = (fault: CallFault): number =>
      isDurable || isTurn(point) ? ranksAtDurableCall[fault] : fault === 'error' && kind === 'write' ? 1 : 4;
    return faults.map((fault) => ({ point, fault, rank: rankOf(fault), isEquivalent: !tells(fault) }));
  });
}

/** A number that is half moved is worse than a missing row. */
const WEIGHT_OF_NUMBER = 3;

/**
 * The error that divides the writes of a request most evenly into those that stay and those that are lost. With `stamp; debit; credit`
 * it is that of the credit. A request with one commit gets the error of that commit.
 */
export function bestFaultAmong<One extends PlannedFault>(
  faults: readonly One[],
  calls: readonly Call[],
): One | undefined {
  const weightOf = (some: readonly Call[]): number =>
    sumBy(
      some.filter(({ kind, isEmpty }) => kind === 'write' && !isEmpty),
      (call) => (changesNumber(call) ? WEIGHT_OF_NUMBER : 1),
    );
  function evennessOf({ point }: PlannedFault): number {
    const kept = calls.slice(0, calls.indexOf(point)).findLastIndex(({ isDurable }) => isDurable) + 1;
    return Math.min(weightOf(calls.slice(0, kept)), weightOf(calls.slice(kept)));
  }
  const telling = faults.filter(({ point, isEquivalent }) => point.isDurable && !isEquivalent && calls.includes(point));
  return sortBy(telling, ['rank', (one) => -evennessOf(one)])[0];
}

/** An outage there leaves the most behind, and ends every retry of the client. */
const lastWriteTo = ({ dependency }: Call, calls: readonly Call[]): Call | undefined =>
  calls.findLast((call) => call.dependency === dependency && call.isDurable && !call.isOfJob);

/** No hold stops a caller at an ack, so it dies at its next write. A trace may show those two in either order. */
const mayFollowOneWay = (point: Call, calls: readonly Call[]): boolean =>
  (point.isDurable || isTurn(point)) &&
  !point.isPoll &&
  !point.isOneWay &&
  calls.some((call) => call.isOneWay && call.caller === point.caller && call.isOfJob === point.isOfJob);
