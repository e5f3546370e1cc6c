import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { entryIn } from '../instruments/harness/reference.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import type { Context } from './attempts/context.ts';
import { requestOf } from './attempts/request.ts';
import { attemptOfBurst } from './burst.ts';
import { type PoolUse, poolUseIn } from './bursts/pool.ts';
import { untilServed } from './bursts/recovery.ts';
import { Burst, REQUESTS } from './bursts/send.ts';
import type { AtCall, Kind } from './kind.ts';

/**
 * The one burst that a test gets, where a running server gets those of `burst`.
 *
 * A request runs `begin` on one connection, and then `select shelves` on another. Ten such requests take all ten connections of their
 * pool, and each waits for an eleventh. Two pools, or none, show the same trace, so only the burst decides.
 */
export const fullPool: Kind<AtCall<PoolUse>, { isInTest: boolean }> = {
  name: 'full-pool',
  noun: 'bursts that fill a pool',
  description:
    'In tests, fills the pool with requests that each take a second connection inside their transaction. They must not wait for each other.',
  suites: ['races'],
  needs: ['concurrency'],
  runsLast: true,
  learn: async ({ sandbox }) => ({ isInTest: sandbox !== undefined }),
  plan({ calls, isInTest }) {
    const use = poolUseIn(calls);
    if (!isInTest || !use?.beforeSecond?.isInTransaction) return [];
    return [{ call: nameOfCall(use.point), fault: 'burst', rank: 5, ...use }];
  },
  caseOf(use, context) {
    let found: Attempt | null = null;
    // The errors with which the waiting requests end are no findings, so the verifier only cleans up.
    const attempt = context.verifier.checked(async () => {
      // A pool that is stuck for good holds no further request, and its deadlock would seem not to repeat.
      found = (await fill(context, use)) ?? found;
      return found && { ...found, violations: [] };
    }, false);
    return {
      requests: [requestOf(context)],
      occasion: `a burst of ${entryIn(context.plain).name} ends`,
      isEquivalent: () => context.learnt.unpooled.has(use.point.dependency),
      attempt: () => attempt().then(() => found),
    };
  },
};

async function fill(context: Context, use: PoolUse): Promise<Attempt | null> {
  const sent = new Burst(context, entryIn(context.plain), use);
  await sent.hold(() => 0);
  if (sent.pool.length === REQUESTS.most) context.learnt.unpooled.add(use.point.dependency);
  const attempt = attemptOfBurst(sent, use, await sent.release());
  if (sent.replies.some(({ meaning }) => meaning === 'timeout')) await endWaitingRequests(context, sent);
  return attempt;
}

/**
 * A fork ends with all its requests. In Node.js each reset frees the pool of `pg` once, and the next requests of its queue may fill it
 * again. Other pools need their own timeout, and further requests meanwhile would only renew the deadlock.
 */
async function endWaitingRequests(context: Context, { states }: Burst): Promise<void> {
  const { recorder, processes, plain } = context;
  for (let round = 0; round < REQUESTS.most; round++) {
    await recorder.begin();
    await processes.restartAll();
    recorder.touch();
    await recorder.rest(WAITS.burst.deadlockMs, 'burst');
    if (recorder.trace.length === 0) break;
  }
  const unserved = await untilServed(context, entryIn(plain), states[0]!, 0);
  if (unserved?.meaning === 'timeout')
    await recorder.listen('recovery', WAITS.recovery.ms, 'the timeout of a full pool');
}
