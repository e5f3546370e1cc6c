import { haveCommonRow } from '../../../plan/conflicts.ts';
import type { Borrowing } from '../../../plan/jobs.ts';
import type { Write } from '../../../plan/model/exchange.ts';
import { isRepeat } from '../../../plan/model/invocation.ts';
import type { Meeting } from '../../../plan/request-pairs.ts';
import type { Probe } from '../observation.ts';
import { borrowed } from './borrow.ts';
import type { Trials } from './logins.ts';
import { rivalsOf } from './second-user.ts';

/** The means by which one pause tries partners for its request. */
export interface Pause extends Trials {
  /** Lets the cases of this pause use a replay. */
  keep(probe: Probe): Probe & Write;
  /** The meetings that the two would have in one test. */
  meetingsOf(own: Probe, other: Probe): readonly (readonly Meeting[])[];
}

/**
 * Gives the races with those entries of other tests that prove to meet this one here.
 * @param onBorrowed hears whether an entry has met it
 */
export async function meetingsWithBorrowed(
  own: Probe & Write,
  borrowings: readonly Borrowing[],
  pause: Pause,
  onBorrowed: (borrowing: Borrowing, hasMet: boolean) => void,
): Promise<readonly (readonly Meeting[])[]> {
  const meetings: (readonly Meeting[])[] = [];
  let met = 0;
  for (const borrowing of borrowings) {
    if (met >= borrowing.room) continue;
    const found = await meetingsWith(borrowing, own, pause);
    meetings.push(...found);
    met += Number(found.length > 0);
    onBorrowed(borrowing, found.length > 0);
  }
  return meetings;
}

async function meetingsWith({ donor }: Borrowing, own: Probe & Write, pause: Pause) {
  for (const request of borrowed(donor as Probe, own, pause.rows)) {
    const { probe } = await pause.send(request);
    // A partner that needs a refused connection would leave the path itself untested.
    if (probe.effect === undefined || probe.obstacle !== undefined) continue;
    const second = pause.keep(probe);
    const found = pause.meetingsOf(own, second);
    if (found.length > 0) return found;
    if (!isRepeat(own.invocation, second.invocation) && haveCommonRow(own, second))
      return [[{ first: own, second, why: 'common row' } as const]];
  }
  return [];
}

/** Gives the races of an entry with the same one of another actor. */
export async function meetingsWithCopies(own: Probe & Write, pause: Pause): Promise<readonly Meeting[]> {
  // Without a route, another id in the address may give a copy another name.
  const kept = (probe: Probe) => (probe === own ? own : pause.keep({ ...probe, endpoint: own.endpoint }));
  const rivals = await rivalsOf(own, pause);
  return rivals.map(({ first, second, why }) => ({
    first: kept(first),
    second: kept(second),
    why,
  }));
}
