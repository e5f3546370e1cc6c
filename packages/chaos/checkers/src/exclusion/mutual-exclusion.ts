import type { Checker } from '../checker.ts';
import { fail, inconclusive, pass } from '../verdict.ts';
import { evidenceOf, type Hold, holdsByLock } from './holds.ts';

/** Servers round their times, and clocks drift: a holder does not rely on the end of its lease. */
const RELIABLE_SHARE = 0.9;

const grantedNs = ({ acquire }: Hold): number => acquire.completion!.time;

/** A lease counts from the request, since the server cannot have started it earlier. */
const endNs = ({ acquire, release, leaseMs }: Hold): number =>
  Math.min(acquire.invocation.time + RELIABLE_SHARE * leaseMs * 1e6, release?.invocation.time ?? Infinity);

/** No two clients hold one lock while both leases run. */
export function mutualExclusion(): Checker {
  return {
    name: 'mutual-exclusion',
    meaning: 'No two clients hold one lock while both leases run.',
    category: 'safety',
    advice:
      "The lock was not exclusive. Check that locks are replicated synchronously, and that the server's lease or session timeout is no shorter than the client's. A lock may be granted only once it is durable, and its lease needs a monotonic clock.",
    isFinalOnceFailed: true,

    check(history) {
      const locks = holdsByLock(history).map((holds) => holds.filter((hold) => grantedNs(hold) < endNs(hold)));
      for (const holds of locks) {
        for (const [place, next] of holds.slice(1).entries()) {
          const held = holds[place]!;
          if (grantedNs(next) >= endNs(held)) continue;
          const afterMs = Math.round((grantedNs(next) - held.acquire.invocation.time) / 1e6);
          return fail(
            `lock ${held.acquire.key} went to ${next.holder} while ${held.holder} held it, ${afterMs} ms into a lease of ${held.leaseMs} ms`,
            evidenceOf(held, next),
          );
        }
      }
      return locks.some((holds) => holds.length > 1)
        ? pass([{ grants: locks.flat().length }])
        : inconclusive('no lock was granted twice');
    },
  };
}
