import type { Attempt, Case } from '../../cases/case.ts';
import { getOrInsert } from '../../instruments/get-or-insert.ts';
import { NotServed } from '../../instruments/harness/entry.ts';
import { firstSampleOf } from '../../instruments/harness/reference.ts';
import { withTiming } from '../../instruments/harness/timing.ts';
import { isFailure } from '../../judge/levels.ts';
import type { Context } from '../attempts/context.ts';
import type { Hold } from './holds.ts';
import { learnOrders, type Orders } from './orders.ts';
import { racedOf, raceOf } from './race.ts';

const WAITED = 'its requests waited for each other inside the server, as for a lock in memory';

/** By the orders in one process: those in two, or the reason why there are none. */
const ordersInTwo = new WeakMap<Orders, Promise<Orders | string>>();
/** The pairs whose races in two processes are known to be missed. */
const withLock = new WeakSet<Orders>();

/**
 * A race, and its repeat in two processes where only the memory of one has kept its requests apart.
 *
 * A takes a `threading.Lock`, reads the free seats, and is held. B makes no call, since it waits for that lock, and the race passes.
 * Production has several workers, each with a lock of its own. So after such a wait the same hold runs again, with B in a second fork of
 * the paused test. Both runs are one case, since only the first shows whether the second is needed.
 */
export function raceInAnyProcesses(context: Context, orders: Orders, hold: Hold): Case {
  const inOne = raceOf(context, orders, hold);
  let shown = inOne;
  function miss(why: string): void {
    const entries = [...new Set(orders.entries.map(({ name }) => name))];
    withLock.add(orders);
    context.log.miss(`races of ${entries.join(' and ')} in two processes`, `${WAITED}; ${why}`);
  }
  async function attempt(): Promise<Attempt | null> {
    shown = inOne;
    const first = await inOne.attempt();
    if (first === null || first.violations.some(isFailure) || !needsSecondProcess(context, orders, hold)) return first;
    const apart = await getOrInsert(ordersInTwo, orders, () => learnInTwoProcesses(context, orders));
    if (typeof apart === 'string') {
      // A busy machine can stall B as a lock does, but hardly twice.
      const again = withLock.has(orders) ? first : ((await inOne.attempt()) ?? first);
      if (!again.violations.some(isFailure) && needsSecondProcess(context, orders, hold)) miss(apart);
      return again;
    }
    const inTwo = raceOf(context, apart, hold);
    const second = await inTwo.attempt();
    if (second === null) miss('in two processes the hold met no call');
    if (!second?.violations.some(isFailure)) return first;
    shown = inTwo;
    return {
      ...second,
      event: `in two processes, ${second.event}`,
      lanes: second.lanes.map((lane, place) => `${lane} in process ${place + 1}`),
      violations: second.violations.map((violation) => ({ ...violation, needsTwoProcesses: true })),
    };
  }
  return {
    ...inOne,
    attempt,
    relearn: async (hasMismatch) => shown.relearn?.(hasMismatch),
    recheck: async () => shown.recheck?.(),
    rerun: () => shown.rerun!(),
  };
}

/** With two servers, B has run in another process already. */
function needsSecondProcess({ application, requester }: Context, orders: Orders, hold: Hold): boolean {
  if (application.requests.singleProcess || requester.servers.length > 1 || hold.point.isOfJob) return false;
  return racedOf(orders).findLast((raced) => raced.hold === hold)?.wait === 'process';
}

const outcomesOf = ({ serial }: Orders): string =>
  serial.map((order) => firstSampleOf(order).replies.map((reply) => reply?.code)).join(' ');

async function learnInTwoProcesses(context: Context, orders: Orders): Promise<Orders | string> {
  const obstacle = context.sandbox ? context.sandbox.whyNoSecondProcess?.() : '"nodes: 2" tests beyond that';
  if (obstacle !== undefined) return obstacle;
  const [first, second] = orders.entries;
  const entries = [first, withTiming(second, { isInSecondProcess: true })] as const;
  const apart = await learnOrders(context, { ...orders, entries }).catch((thrown) =>
    thrown instanceof NotServed ? undefined : Promise.reject(thrown),
  );
  // A fake of the tests may keep the data that production has in a service.
  const isAlike = apart !== undefined && outcomesOf(apart) === outcomesOf(orders);
  return isAlike
    ? apart
    : 'in two processes they get other responses even without a race, so their data lies in memory';
}
