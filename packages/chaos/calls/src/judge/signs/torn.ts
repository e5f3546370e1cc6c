import { traitsOf } from '@qflow/protocols';
import {
  isRead,
  type LinePair,
  type Mismatch,
  pairsIn,
  pathsThatDiffer,
  storedIn,
} from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isWrittenBy } from '../../instruments/effects/roles.ts';
import { type Call, isSame } from '../../instruments/trace/call.ts';
import { isTurn } from '../../instruments/trace/unscheduled.ts';

// Signs that one transaction could have kept a request from stopping halfway.

export const sends = ({ protocol }: Call): boolean => traitsOf(protocol).effect === 'sends';

/** The durable calls of a failed request itself. `unusual`: those of its error path. */
type Progress = Readonly<Record<'usual' | 'undone' | 'unusual', readonly Call[]> & { callsOut: boolean }>;

export function progressOf(calls: readonly Call[], trace: readonly Call[]): Progress {
  const isOwn = ({ isDurable, isOfJob }: Call): boolean => isDurable && !isOfJob;
  const usual = calls.filter(isOwn);
  return {
    usual,
    callsOut: calls
      .slice(calls.findIndex(isOwn) + 1, calls.findLastIndex(isOwn))
      .some((call) => isTurn(call) || (isOwn(call) && sends(call))),
    undone: usual.filter((call) => !trace.some((one) => one.isDurable && isSame(one, call))),
    unusual: trace.filter((one) => isOwn(one) && !calls.some((call) => isSame(one, call))),
  };
}

/**
 * Two commits to one store could have been one, whatever lies between them. Two things show a design of several steps instead:
 * a write that takes the request back, and a row that says "pending" while another service is called.
 */
export function isTornInOneStore(
  { usual, undone, unusual, callsOut }: Progress,
  stays: readonly Line[],
  mismatch: Mismatch,
): boolean {
  const missing = storedIn(mismatch.missing);
  if (callsOut && pairsIn(mismatch).some(isInterim)) return false;
  return undone.some((call) => {
    const isToStore = ({ dependency }: Call): boolean => dependency === call.dependency;
    const tables = usual.filter(isToStore).flatMap(({ writes }) => writes);
    const isTakenBack = unusual.some((one) => isToStore(one) && one.writes.some((table) => tables.includes(table)));
    if (sends(call) || isTakenBack) return false;
    // Where the store is not read, the calls alone tell.
    if (stays.length + missing.length === 0)
      return !callsOut && call === undone[0] && usual.slice(0, usual.indexOf(call)).some(isToStore);
    return (
      stays.some(({ fact }) => fact.store?.service === call.dependency) &&
      missing.some(({ fact }) => isWrittenBy(fact, call))
    );
  });
}

/** Only one store can hold the half that the reads show. A turn after the broken one may have marked the request as failed. */
export function isTornInTurns(calls: readonly Call[], trace: readonly Call[]): boolean {
  const writes = calls.filter((call) => call.isDurable || isTurn(call));
  const turns = trace.filter(isTurn);
  const brokenAt = turns.findIndex(({ outcome }) => outcome === 'broken');
  return (
    writes.every((call) => isTurn(call) && call.dependency === writes[0]!.dependency) &&
    brokenAt > 0 &&
    turns.slice(brokenAt).every(({ outcome }) => outcome === 'broken')
  );
}

/** A stored value that the finished request does not leave. */
export const isInterim = ([expected, found]: LinePair): boolean =>
  found !== undefined && !isRead(found) && pathsThatDiffer(expected, found).some((path) => found.fields.has(path));
