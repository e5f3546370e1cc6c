import { unsortedAgainstSorted } from '../../../kinds/deadlocks/statements.ts';
import { haveCommonRow } from '../../../plan/conflicts/rows.ts';
import type { Borrowing } from '../../../plan/jobs.ts';
import { isSuccess, type Write } from '../../../plan/model/exchange.ts';
import { isRepeat } from '../../../plan/model/invocation.ts';
import type { RequestPair } from '../../../plan/request-pairs.ts';
import type { Replay } from '../observation.ts';
import { borrowed } from './borrow.ts';
import type { Trials } from './logins.ts';
import { rivalsOf } from './second-user.ts';

/** The means by which one pause tries partners for its request. */
export interface Pause extends Trials {
  /** Lets the cases of this pause use a replay. */
  keep(replay: Replay): Replay & Write;
  /** The pairs that the two would have in one test. */
  requestPairsOf(own: Replay, other: Replay): readonly (readonly RequestPair[])[];
}

/**
 * Gives the races with those entries of other tests that prove to meet this one here.
 * @param onBorrowed hears whether an entry has met it
 */
export async function pairsWithBorrowed(
  own: Replay & Write,
  borrowings: readonly Borrowing[],
  pause: Pause,
  onBorrowed: (borrowing: Borrowing, hasMet: boolean) => void,
): Promise<readonly (readonly RequestPair[])[]> {
  const requestPairs: (readonly RequestPair[])[] = [];
  let met = 0;
  for (const borrowing of borrowings) {
    if (met >= borrowing.room) continue;
    const found = await pairsWith(borrowing, own, pause);
    requestPairs.push(...found);
    met += Number(found.length > 0);
    onBorrowed(borrowing, found.length > 0);
  }
  return requestPairs;
}

async function pairsWith({ donor }: Borrowing, own: Replay & Write, pause: Pause) {
  let onlyLocking: Replay | undefined;
  for (const request of borrowed(donor as Replay, own, pause.rows)) {
    const { replay } = await pause.send(request);
    // A partner that needs a refused connection would leave the path itself untested.
    if (replay.untestedReason !== undefined) continue;
    if (replay.effect === undefined) {
      if (mayDeadlock(own, replay)) onlyLocking ??= replay;
      continue;
    }
    const second = pause.keep(replay);
    const found = pause.requestPairsOf(own, second);
    if (found.length > 0) return found;
    if (!isRepeat(own.invocation, second.invocation) && haveCommonRow(own, second))
      return [[{ first: own, second, why: 'common row' } as const]];
  }
  return onlyLocking ? [[{ first: own, second: pause.keep(onlyLocking), why: 'common row' } as const]] : [];
}

/** A partner that marks rows which this test has marked already changes nothing. It still locks them, perhaps in another order. */
const mayDeadlock = ({ calls }: Replay, partner: Replay): boolean =>
  isSuccess(partner) &&
  (unsortedAgainstSorted(calls, partner.calls).length > 0 || unsortedAgainstSorted(partner.calls, calls).length > 0);

/** Gives the races of an entry with the same one of another actor. */
export async function pairsWithCopies(own: Replay & Write, pause: Pause): Promise<readonly RequestPair[]> {
  // Without a route, another id in the address may give a copy another name.
  const kept = (replay: Replay) => (replay === own ? own : pause.keep({ ...replay, endpoint: own.endpoint }));
  const rivals = await rivalsOf(own, pause);
  return rivals.map(({ first, second, why }) => ({
    first: kept(first),
    second: kept(second),
    why,
  }));
}
