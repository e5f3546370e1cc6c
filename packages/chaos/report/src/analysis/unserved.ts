/**
 * Sorts the unserved requests of an experiment by the state of the cluster in the second in which they were due.
 *
 * Of three nodes, n1 is cut off from second 2 to 5, and all are killed from 8 to 10. Failures from 2 to 5 count for the faulty or the
 * healthy nodes, by the node that was asked. Those from 8 to 10 do not count, since no system could have served them. All others came
 * after a fault.
 */
import { type ExperimentResult, type FaultRecord, onlyReads } from '@qflow/core';
import { uniq } from 'es-toolkit/array';
import { sumBy } from 'es-toolkit/math';

const BUCKET_MS = 1_000;

/** `network`: faults on the links of more nodes than are tolerated, under which writes went on. */
export type Circumstance = 'faulty-nodes' | 'healthy-nodes' | 'network' | 'after';

export interface Unserved {
  /** Requests from the first fault on, without those of the seconds in which the faults exceeded the tolerance. */
  readonly due: number;
  readonly counts: Readonly<Record<Circumstance, number>>;
}

/** An interval in which the same faults were in force. */
interface Stretch {
  readonly fromMs: number;
  readonly toMs: number;
  readonly faults: readonly FaultRecord[];
}

export function unservedIn(detail: ExperimentResult): Unserved {
  const { series = [], seriesParts = [] } = detail;
  const stretches = stretchesOf(detail.faults).map((stretch) => ({ ...stretch, state: stateOf(stretch, detail) }));
  const counts = { 'faulty-nodes': 0, 'healthy-nodes': 0, network: 0, after: 0 };
  let due = 0;
  for (const [place, { atMs, ok, fail, info }] of series.entries()) {
    const begun = stretches.filter(({ fromMs }) => fromMs < atMs + BUCKET_MS);
    const met = begun.filter(({ toMs }) => toMs > atMs);
    if (begun.length === 0 || met.some(({ state }) => state === 'beyond-tolerance')) continue;
    const unserved = fail + info;
    due += ok + unserved;
    if (met.length === 0) counts.after += unserved;
    else if (met.some(({ state }) => state === 'degraded')) counts.network += unserved;
    else {
      const faulty = nodesOf(met.flatMap(({ faults }) => faults));
      const ofFaulty = seriesParts.filter(({ by, name }) => by === 'node' && faulty.includes(name));
      const atFaulty = sumBy(ofFaulty, (part) => part.unserved[place] ?? 0);
      counts['faulty-nodes'] += atFaulty;
      counts['healthy-nodes'] += unserved - atFaulty;
    }
  }
  return { due, counts };
}

const nodesOf = (faults: readonly FaultRecord[]): readonly string[] => uniq(faults.flatMap(({ nodes }) => nodes));

function stretchesOf(all: readonly FaultRecord[]): readonly Stretch[] {
  const spans = all.flatMap((fault) =>
    fault.injectedAtMs === null ? [] : { fault, fromMs: fault.injectedAtMs, toMs: fault.healedAtMs ?? Infinity },
  );
  const edges = uniq(spans.flatMap(({ fromMs, toMs }) => [fromMs, toMs])).sort((one, other) => one - other);
  return edges.flatMap((fromMs, place) => {
    const faults = spans.filter((span) => span.fromMs <= fromMs && fromMs < span.toMs).map(({ fault }) => fault);
    return faults.length === 0 ? [] : { fromMs, toMs: edges[place + 1]!, faults };
  });
}

/** A fault of the network lists every node whose links it touches, so only acknowledged writes show that it has left a quorum. */
function stateOf(stretch: Stretch, detail: ExperimentResult): 'tolerated' | 'degraded' | 'beyond-tolerance' {
  if (areTolerated(stretch.faults, detail)) return 'tolerated';
  const onNodes = stretch.faults.filter(({ wording = {} }) => !('cluster' in wording));
  return areTolerated(onNodes, detail) && hasServedWrites(stretch, detail) ? 'degraded' : 'beyond-tolerance';
}

/** The tolerance is that of the nodes that clients use. It promises nothing about another service, such as their database. */
function areTolerated(faults: readonly FaultRecord[], detail: ExperimentResult): boolean {
  const { clusterSize, liveness, seriesParts = [] } = detail;
  const tolerance = clusterSize - (liveness?.needed ?? clusterSize);
  const servers = seriesParts.filter(({ by }) => by === 'node').map(({ name }) => name);
  const nodes = nodesOf(faults);
  return nodes.length <= tolerance && (servers.length === 0 || nodes.every((node) => servers.includes(node)));
}

/** A write that has waited for the removal of the fault does not count. */
function hasServedWrites({ fromMs, toMs, faults }: Stretch, detail: ExperimentResult): boolean {
  const { series = [], seriesParts = [] } = detail;
  const endMs = Math.min(toMs, ...faults.map(({ removalAtMs = toMs }) => removalAtMs));
  const operations = seriesParts.filter(({ by }) => by === 'operation');
  const writes = operations.filter(({ name }) => !onlyReads({ f: name, value: null }));
  return series.some(({ atMs, p99 }, place) => {
    const latencies = operations.length === 0 ? [p99] : writes.map((part) => part.p99[place] ?? null);
    return atMs >= fromMs && latencies.some((tookMs) => tookMs !== null && atMs + BUCKET_MS + tookMs <= endMs);
  });
}
