import {
  type Checker,
  type FaultEvent,
  fail,
  inconclusive,
  isFaultEvent,
  nodesOf,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { type Delivery, deliveryLogsOf, nodeOf, unreadNodes } from '@qflow/suites';

/**
 * A node's clock never goes back, also not over a restart. One whose disk was emptied begins anew. Reads operations
 * `publish` and `deliveries`, and the fault event `disks.wipe`.
 */
export function clocksMatchCauses(): Checker {
  return {
    name: 'clocks-match-causes',
    meaning: 'The vector clock of an event counts exactly the events that its publisher had delivered before it.',
    category: 'safety',

    check(history) {
      const all = operations(history);
      const publishes = new Map(all.flatMap((one) => (one.f === 'publish' ? [[String(one.value), one] as const] : [])));
      const judged: Delivery[] = [];
      for (const { node, delivered, covers } of deliveryLogsOf(history, all)) {
        const had: Record<string, number> = {};
        let before: Delivery | undefined;
        for (const event of delivered) {
          had[event.sender] = (had[event.sender] ?? 0) + 1;
          const publish = publishes.get(event.id);
          if (publish === undefined || nodeOf(publish) !== node || !covers(publish)) continue;
          const wrong =
            before !== undefined && wentBack(before, event) ? goneBack(before, event) : mismatch(had, event);
          if (wrong !== null) return fail(wrong, evidenceOf(event, publish));
          before = event;
          judged.push(event);
        }
      }
      const unread = unreadNodes(all);
      if (unread.length > 0) {
        return inconclusive(`nobody could read in the end what ${unread.join(', ')} delivered`);
      }
      const returned = history.events.filter(isFaultEvent).filter(({ phase }) => phase === 'healed');
      const isTried = (faultEvent: FaultEvent): boolean =>
        [...publishes.values()].some(
          (one) =>
            one.outcome === 'ok' &&
            one.invocation.index > faultEvent.index &&
            nodesOf(faultEvent).includes(nodeOf(one)),
        );
      if (returned.length > 0 && !returned.some(isTried)) {
        return inconclusive('no node published anything after it had come back');
      }
      const events = judged.length;
      const ordered = orderedPairs(judged);
      const concurrent = (events * (events - 1)) / 2 - ordered;
      return concurrent > 0
        ? pass([{ events, ordered, concurrent }])
        : inconclusive(`of ${events} events no two were concurrent`);
    },
  };
}

/** Of how many pairs of these events one came before the other: those before each, by its clock. */
function orderedPairs(events: readonly Delivery[]): number {
  const numbers = new Map<string, number[]>();
  for (const { sender, clock } of events) {
    const own = numbers.get(sender) ?? [];
    own.push(clock[sender] ?? 0);
    numbers.set(sender, own);
  }
  for (const own of numbers.values()) own.sort((one, other) => one - other);
  const upTo = (sender: string, count: number): number => {
    return (numbers.get(sender) ?? []).findLastIndex((number) => number <= count) + 1;
  };
  return events.reduce(
    (sum, { clock }) => sum + Object.entries(clock).reduce((all, [sender, count]) => all + upTo(sender, count), -1),
    0,
  );
}

const wentBack = ({ clock: earlier }: Delivery, { clock }: Delivery): boolean =>
  Object.entries(earlier).some(([sender, count]) => (clock[sender] ?? 0) < count);

const goneBack = (before: Delivery, event: Delivery): string =>
  `the clock of ${event.node} went back: ${show(before)}, and later ${show(event)}`;

function mismatch(had: Readonly<Record<string, number>>, event: Delivery): string | null {
  const senders = [...new Set([...Object.keys(had), ...Object.keys(event.clock)])];
  const wrong = senders.find((sender) => (had[sender] ?? 0) !== (event.clock[sender] ?? 0));
  if (wrong === undefined) return null;
  return `${event.node} had delivered ${had[wrong] ?? 0} events of ${wrong} with ${event.id}, whose clock counts ${event.clock[wrong] ?? 0}`;
}

const show = ({ id, clock }: Delivery): string => `${id} has ${JSON.stringify(clock)}`;

const evidenceOf = ({ read, ...event }: Delivery, publish: Operation) => [{ ...publish.invocation }, { ...event }];
