import {
  type Checker,
  FINAL_READS,
  type History,
  type HistoryEvent,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  type Json,
  type NodeEvent,
  type Operation,
  operations,
} from '@qflow/checkers';
import { isEmptied, mayBeGone } from './emptied-disks.ts';
import { nodeOf } from './operation-lines.ts';

/** An event as a client read it, at its place among all that a node has delivered. */
export interface Delivery {
  readonly node: string;
  readonly place: number;
  /** What was published. */
  readonly id: string;
  readonly sender: string;
  readonly clock: Readonly<Record<string, number>>;
  /** The system's own logical clock of the event, where it shows one. */
  readonly stamp?: number | Readonly<Record<string, number>>;
  readonly read: Operation;
}

const readsOf = (all: readonly Operation[]) => all.filter(({ f, outcome }) => f === 'deliveries' && outcome === 'ok');

/** What a node has delivered, from its start or from the moment at which its disk was emptied: then it begins anew. */
export interface DeliveryLog {
  readonly node: string;
  /** Whether the node has it still. */
  readonly isLast: boolean;
  /** False where the node let some go before anybody read them, or never got them: its peers had let them go. */
  readonly isWhole: boolean;
  /** Whether an operation that was asked of the node fell into its time, from its invocation to its end. */
  covers(operation: Operation): boolean;
  /** All that clients ever read of it, in the order of the places. What was read twice at one place stands here once. */
  readonly delivered: readonly Delivery[];
}

export function deliveryLogsOf({ events }: History, all: readonly Operation[]): readonly DeliveryLog[] {
  const reads = readsOf(all);
  const telling = events.filter(
    (event) => isFaultEvent(event) || (isNodeEvent(event) && event.event === 'events-missed'),
  );
  return [...new Set(reads.map(nodeOf))].flatMap((node) => {
    const emptied = telling.flatMap((event) => (isEmptied(event, node) ? [event.index] : []));
    return [Number.NEGATIVE_INFINITY, ...emptied].map((from, place): DeliveryLog => {
      const to = emptied[place] ?? Number.POSITIVE_INFINITY;
      const covers = ({ invocation, completion = invocation }: Operation): boolean =>
        invocation.index > from && completion.index < to;
      const own = reads.filter((read) => nodeOf(read) === node && covers(read));
      const missed = telling.find((event) => event.index > from && event.index < to && isMissing(event, node));
      const lastPlace =
        missed === undefined ? Number.POSITIVE_INFINITY : Number(Object((missed as NodeEvent).value).after);
      const all = deliveriesIn(own);
      const delivered = fromTheStart(all).filter(({ place: at }) => at <= lastPlace);
      const hasGap = delivered.length < all.length && own.some(beginsLate);
      const isWhole = !hasGap && missed === undefined;
      return { node, isLast: to === Number.POSITIVE_INFINITY, isWhole, covers, delivered };
    });
  });
}

/** Whoever reads in the end reads all that there is. */
const beginsLate = ({ phase, result }: Operation): boolean =>
  phase === FINAL_READS && ((result as unknown as readonly Delivery[])[0]?.place ?? 1) > 1;

const isMissing = (event: HistoryEvent, node: string): boolean =>
  isNodeEvent(event) && event.node === node && event.event === 'events-missed';

function deliveriesIn(reads: readonly Operation[]): readonly Delivery[] {
  const known = new Map<string, Delivery>();
  for (const read of reads) {
    for (const event of read.result as unknown as readonly Omit<Delivery, 'node' | 'read'>[]) {
      const name = `${event.place} ${event.id}`;
      if (!known.has(name)) known.set(name, { ...event, node: nodeOf(read), read });
    }
  }
  return [...known.values()].sort((one, other) => one.place - other.place);
}

/** Without what comes after places that nobody read: a client reads on where it was in the log that its node had before. */
function fromTheStart(delivered: readonly Delivery[]): readonly Delivery[] {
  const gap = delivered.findIndex(({ place }, index) => place > (delivered[index - 1]?.place ?? 0) + 1);
  return gap < 0 ? delivered : delivered.slice(0, gap);
}

/** The nodes that clients asked, and that nobody could read in the end. */
export function unreadNodes(all: readonly Operation[]): readonly string[] {
  const read = new Set(readsOf(all).flatMap((one) => (one.phase === FINAL_READS ? [nodeOf(one)] : [])));
  return [...new Set(all.map(nodeOf))].filter((node) => !read.has(node)).sort();
}

export interface AsReadOptions {
  /** Judges also what nodes had delivered before their disks were emptied, each such log as if it were another node's. */
  readonly alsoLost?: boolean;
}

/**
 * Has a checker of deliveries judge what clients read, instead of what nodes report: between a delivery and its report a
 * node may crash, and would seem to have left it out.
 */
export function asRead(checker: Checker, { alsoLost = false }: AsReadOptions = {}): Checker {
  const { name, meaning, category, advice } = checker;
  return {
    name,
    ...(meaning && category && advice && { meaning, category, advice }),

    check(history) {
      const all = operations(history);
      const known = deliveryLogsOf(history, all);
      const inPart = known.filter(({ isLast, isWhole }) => isLast && !isWhole).map(({ node }) => node);
      const unread = [...new Set([...unreadNodes(all), ...inPart])];
      const logs = known.filter(({ node, isLast }) => !unread.includes(node) && (isLast || alsoLost));
      const verdict = checker.check(reportsOf(history, all, logs));
      return verdict.verdict === 'pass' && unread.length > 0
        ? inconclusive(`nobody could read in the end what ${unread.join(', ')} delivered`)
        : verdict;
    },
  };
}

function reportsOf(history: History, all: readonly Operation[], logs: readonly DeliveryLog[]): History {
  const events: NodeEvent[] = [];
  const report = (of: Operation, node: string, event: string, value: Json): void => {
    const { index, time } = of.completion ?? of.invocation;
    events.push({ index, type: 'event', node, event, value, honest: true, time });
  };
  const ids = new Set<string>();
  for (const [place, log] of logs.entries()) {
    const node = log.isLast ? log.node : `${log.node}, before its disk was emptied${again(logs, place)}`;
    for (const { read, place: at, id, sender, clock } of log.delivered) {
      ids.add(id);
      report(read, node, 'delivered', { id, sender, clock, place: at });
    }
  }
  // Whoever is said to have published is taken for one that was to deliver: nobody knows that of a node that was not read.
  const read = new Set(logs.filter(({ isLast }) => isLast).map(({ node }) => node));
  // What anybody has delivered was published, whatever its publisher heard of it.
  for (const publish of all.filter((one) => one.f === 'publish' && read.has(nodeOf(one)))) {
    if (ids.has(String(publish.value)) || (publish.outcome === 'ok' && !mayBeGone(history, publish))) {
      report(publish, nodeOf(publish), 'broadcast', { id: String(publish.value) });
    }
  }
  // A node that delivered nothing is one of them too.
  const nodes = new Set(logs.map(({ node }) => node));
  for (const read of readsOf(all)) if (nodes.has(nodeOf(read))) report(read, nodeOf(read), 'read', null);
  return { events };
}

/** Tells the logs apart that one node lost one after the other. */
function again(logs: readonly DeliveryLog[], place: number): string {
  const earlier = logs.slice(0, place).filter(({ node }) => node === logs[place]?.node).length;
  return earlier === 0 ? '' : ` for the ${earlier + 1}. time`;
}
