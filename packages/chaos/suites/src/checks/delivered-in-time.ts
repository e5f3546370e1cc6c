import {
  type Checker,
  type Evidence,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { type DeliveryLog, deliveryLogsOf } from './deliveries.ts';
import { nodeOf } from './operation-lines.ts';

export interface DeliveredInTimeOptions {
  readonly withinMs: number;
  /** Of all pairs of an event and a node that is to have it, so many have to be in time. */
  readonly share: number;
}

/** Whoever is not heard of for longer may have stood still, with all of its machine, and that is no time to hear anything in. */
const awakeMs = 100;
/** Fewer pairs say nothing of a share. */
const fewestPairs = 100;

/**
 * A node that something is done to meanwhile is not judged, nor is what it publishes. Time counts only while the node is heard
 * of, so that a busy machine decides nothing. Reads operations
 * `publish` and `deliveries` of the workload `broadcast`.
 */
export function deliveredInTime({ withinMs, share }: DeliveredInTimeOptions): Checker {
  return {
    name: 'delivered-in-time',
    meaning: 'Nearly every event that nodes publish during faults reaches the other running nodes in time.',
    category: 'performance',
    advice:
      'Events reached running nodes late or never. Check the gossip interval, the fan-out, the retransmission limit and the interval of anti-entropy. If they only need longer, raise promises.within.',
    // Its bound is meant for the links and the harm of its experiment.
    sizing: true,

    check(history) {
      const all = operations(history);
      const published = all.filter(({ f, outcome, phase }) => f === 'publish' && outcome === 'ok' && phase === 'harm');
      const faultEvents = history.events.filter(isFaultEvent).flatMap(({ phase, time, value }) => {
        const { node } = (value ?? {}) as { readonly node?: unknown };
        return phase === 'invoked' && typeof node === 'string' ? [{ node, time }] : [];
      });
      const wasLeftAlone = (node: string, fromNs: number, toNs: number): boolean =>
        !faultEvents.some(
          (faultEvent) => faultEvent.node === node && faultEvent.time >= fromNs && faultEvent.time <= toNs,
        );

      let pairs = 0;
      const late: Evidence[] = [];
      for (const log of deliveryLogsOf(history, all)) {
        const placeOf = new Map(log.delivered.map(({ id, place }) => [id, place]));
        const reads = readsOf(log, all);
        const ranMs = runningTimeOf(history, all, log.node);
        for (const event of published) {
          const [publisher, ackedNs] = [nodeOf(event), event.completion!.time];
          if (publisher === log.node || !log.covers(event)) continue;
          const dueMs = ranMs(ackedNs) + withinMs;
          const read = reads.find(({ of }) => of.invocation.time > ackedNs && ranMs(of.invocation.time) >= dueMs);
          if (read === undefined) continue;
          const readNs = read.of.invocation.time;
          if (![log.node, publisher].every((node) => wasLeftAlone(node, ackedNs, readNs))) continue;
          pairs += 1;
          if (read.place < (placeOf.get(String(event.value)) ?? Number.POSITIVE_INFINITY)) {
            late.push({
              event: String(event.value).slice(0, 20),
              publisher,
              node: log.node,
              lacksAfterMs: (readNs - ackedNs) / 1e6,
            });
          }
        }
      }

      if (pairs < fewestPairs) return inconclusive(`${pairs} deliveries could be judged, needed are ${fewestPairs}`);
      const inTime = (pairs - late.length) / pairs;
      return inTime >= share
        ? pass([{ pairs, late: late.length, inTime }])
        : fail(
            `${late.length} of ${pairs} deliveries took longer than ${withinMs} ms, and ${(share * 100).toFixed(0)} % may not`,
            late.slice(0, 10),
          );
    },
  };
}

/** The reads of a log in the order of time, each with the last place that its client knows then. */
function readsOf(
  log: DeliveryLog,
  all: readonly Operation[],
): readonly { readonly of: Operation; readonly place: number }[] {
  const known = new Map<number, number>();
  return all
    .filter((read) => read.f === 'deliveries' && read.outcome === 'ok' && nodeOf(read) === log.node && log.covers(read))
    .toSorted((one, other) => one.invocation.time - other.invocation.time)
    .map((of) => {
      const { process } = of.invocation;
      const events = of.result as unknown as readonly { readonly place: number }[];
      const place = events.at(-1)?.place ?? known.get(process) ?? 0;
      known.set(process, place);
      return { of, place };
    });
}

/** How long a node has run until a moment, as far as one heard of it. */
function runningTimeOf(history: History, all: readonly Operation[], node: string): (atNs: number) => number {
  const heard = [
    ...history.events.filter(isNodeEvent).filter((event) => event.node === node),
    ...all.flatMap((one) => (one.outcome === 'ok' && nodeOf(one) === node ? [one.completion!] : [])),
  ].map(({ time }) => time);
  const moments = [0, ...heard.toSorted((one, other) => one - other)];
  const ran = [0];
  for (const [place, time] of moments.entries()) {
    if (place > 0) ran.push(ran[place - 1]! + Math.min((time - moments[place - 1]!) / 1e6, awakeMs));
  }
  return (atNs) => {
    const last = moments.findLastIndex((time) => time <= atNs);
    return ran[last]! + Math.min((atNs - moments[last]!) / 1e6, awakeMs);
  };
}
