/**
 * Finds the node that served again last after a fault.
 *
 * The share of served requests hides a node that hangs. Its one client waits for a timeout of 2 s, while the clients of two other nodes
 * complete 40 requests, so 97 % are served. Each node is therefore judged by its own requests, and by its reads apart from its writes:
 * it is back with the first response after its last series of failures.
 */
import { maxBy, minBy } from 'es-toolkit/array';
import { groupsOf } from '../../groups.ts';
import type { Demand, Sample } from './sample.ts';

/** A node that serves nothing for so long has an outage. It is also the longest time for which a node that is not back goes unasked. */
export const SILENCE_MS = 500;
/** A series of failures counts if the failures of the baseline would give it less often than this. */
const CHANCE = 0.001;

/** The reads or the writes of one node. Times count from the removal of the fault. */
export interface NodeService {
  readonly node: string;
  readonly isRead: boolean;
  /** The end of the first success after the last outage; infinite without one. */
  readonly backMs: number;
  /** The start of that outage. Absent: the node served at once. */
  readonly downMs?: number | undefined;
  readonly lastFailure?: Sample | undefined;
}

/** The service of each node that was asked, and of each that has to serve. */
export function serviceByNode(samples: readonly Sample[], demand: Demand): readonly NodeService[] {
  const { nodes, readable = [], baselineShare } = demand;
  const leastFailures = Math.max(2, Math.ceil(Math.log(CHANCE) / Math.log(1 - baselineShare)));
  const ended = samples.filter(({ node, isServed }) => node !== undefined && isServed !== null);
  const asked = groupsOf(ended, ({ node, isRead }) => `${isRead} ${node}`).map((own) => {
    const { node = '', isRead = false } = own[0];
    return { node, isRead, ...lastOutageOf(own, leastFailures, nodes.includes(node)) };
  });
  const unasked = nodes
    .flatMap((node) => (readable.includes(node) ? [false, true] : [false]).map((isRead) => ({ node, isRead })))
    .filter(({ node, isRead }) => !asked.some((one) => one.node === node && one.isRead === isRead));
  return [...asked, ...unasked.map((one) => ({ ...one, backMs: Infinity, downMs: 0 }))];
}

/** Of several nodes that are not back, the one that has failed last. */
export const lastOf = (services: readonly NodeService[]): NodeService | undefined =>
  maxBy(
    services.toSorted((one, other) => (other.lastFailure?.atMs ?? 0) - (one.lastFailure?.atMs ?? 0)),
    ({ backMs }) => backMs,
  );

/** @param startsDown the fault may have left the node down, so its first failure counts, and so does a slow first response */
function lastOutageOf(
  samples: readonly Sample[],
  leastFailures: number,
  startsDown: boolean,
): Omit<NodeService, 'node' | 'isRead'> {
  for (let end = samples.length; end >= 0; end--) {
    if (samples[end]?.isServed === false) continue;
    let start = end;
    while (samples[start - 1]?.isServed === false) start -= 1;
    const isFirst = start === 0 && startsDown;
    if (!isFirst && end - start < leastFailures) continue;

    const lastFailure = start < end ? samples[end - 1] : undefined;
    const downMs = isFirst ? 0 : samples[start]!.atMs;
    const success = minBy(
      samples.slice(end).filter(({ isServed }) => isServed),
      ({ endedMs }) => endedMs!,
    );
    if (success === undefined) return { backMs: Infinity, downMs, lastFailure };
    const latencyMs = success.endedMs! - success.atMs;
    if (lastFailure === undefined && latencyMs < SILENCE_MS) return { backMs: latencyMs };
    // A longer time without a request does not count against the node.
    const backMs = Math.min(success.endedMs!, (lastFailure?.endedMs ?? 0) + SILENCE_MS + latencyMs);
    if (isFirst || backMs - downMs >= SILENCE_MS) return { backMs, downMs, lastFailure };
  }
  return { backMs: 0 };
}
