/**
 * Compares a system's logical clocks with the causes that clients have observed.
 *
 * A client reads event a with the Lamport time 7 at its node, and then publishes b there. So a is a cause of b, and b needs a time above 7.
 * A node that forgets its clock in a crash gives b the time 3, and whoever sorts by time then puts the effect before its cause.
 */
import { type Checker, fail, inconclusive, operations, pass } from '@qflow/checkers';
import { type Delivery, deliveryLogsOf } from './deliveries.ts';
import { linesOf } from './operation-lines.ts';

type Stamp = NonNullable<Delivery['stamp']>;

/** Reads the operations of the workload `broadcast`. */
export function clocksFollowCauses(): Checker {
  return {
    name: 'clocks-follow-causes',
    meaning: 'The logical clock of each event is later than the clocks of all that its publisher had seen.',
    category: 'safety',
    advice:
      'A logical clock went back (promises.logicalClocks). Check whether it is stored before an event is acknowledged. A node has to restore its clock, or learn it from its peers, before it publishes again.',

    check(history) {
      const all = operations(history);
      const delivered = deliveryLogsOf(history, all).flatMap((log) => log.delivered);
      const stamped = delivered.filter(({ stamp }) => stamp !== undefined);
      const byNumber = new Map(stamped.map((event) => [`${event.sender} ${event.clock[event.sender]}`, event]));
      const publishOf = ({ id }: Delivery) => all.find(({ f, value }) => f === 'publish' && value === id);
      let compared = 0;
      for (const effect of byNumber.values()) {
        for (const [sender, count] of Object.entries(effect.clock)) {
          const cause = byNumber.get(`${sender} ${sender === effect.sender ? count - 1 : count}`);
          if (cause === undefined) continue;
          compared += 1;
          if (isBefore(cause.stamp!, effect.stamp!)) continue;
          const [early, late] = [cause, effect].map(({ id, stamp }) => `${id} has the clock ${JSON.stringify(stamp)}`);
          return fail(`${late}, although its cause ${early}`, linesOf(publishOf(cause), publishOf(effect)));
        }
      }
      return compared > 0 ? pass([{ compared }]) : inconclusive('no event and its cause both showed a clock');
    },
  };
}

function isBefore(one: Stamp, other: Stamp): boolean {
  if (typeof one === 'number' || typeof other === 'number') return one < other;
  const isCovered = (lesser: typeof one, greater: typeof one): boolean =>
    Object.entries(lesser).every(([node, count]) => count <= (greater[node] ?? 0));
  return isCovered(one, other) && !isCovered(other, one);
}
