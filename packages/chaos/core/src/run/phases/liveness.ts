import type { Cluster, Observation } from '../../cluster/cluster.ts';
import type { Liveness } from '../../result/result.ts';

/** What is known of progress after the last heal. Times in milliseconds. */
export interface Progress {
  /** From the heal to the first operation that was served after it; null when none was. */
  readonly firstServedAfterMs: number | null;
  readonly withinMs: number;
}

/**
 * Whether the system went on after the last heal, and if not, whether it could have: whether as many nodes as it needs
 * answered, were in the condition in which they take part, and reached each other, at the end of the time that it had.
 */
export function livenessOf(
  { firstServedAfterMs, withinMs }: Progress,
  { nodes, tolerance }: Pick<Cluster, 'nodes' | 'tolerance'>,
  observations: readonly Observation[],
): Liveness {
  const madeProgress = firstServedAfterMs !== null && firstServedAfterMs <= withinMs;
  const needed = nodes.length - tolerance;
  const alive = observations.filter(({ answered }) => answered);
  const able = alive.filter(({ condition }) => condition === undefined || !unable.has(condition));
  const together = largestConnected(able);
  const could = together.length >= needed;
  const found = {
    withinMs,
    firstServedAfterMs,
    madeProgress,
    needed,
    alive: namesOf(alive),
    able: namesOf(able),
    connected: namesOf(together),
    could,
  };
  return { ...found, summary: inWords(found, nodes.length) };
}

/** Conditions, in targets' own words, in which a node runs and takes no part in decisions. */
const unable: ReadonlySet<string> = new Set(['observing', 'failing']);

function inWords(found: Omit<Liveness, 'summary'>, nodes: number): string {
  const { madeProgress, could, needed, connected, firstServedAfterMs, withinMs } = found;
  if (madeProgress) return `went on ${Math.round(firstServedAfterMs ?? 0)} ms after the last heal`;
  const late = `made no progress within ${withinMs} ms of the last heal`;
  if (could)
    return `${late}, although it could have: ${connected.length} of ${nodes} nodes were alive and connected, ${needed} are needed`;
  return `${late}, and could not: ${describeLack(found, nodes)}`;
}

/** Why too few nodes could take part. */
export function describeLack({ needed, alive, able, connected }: Omit<Liveness, 'summary'>, nodes: number): string {
  const lacking =
    alive.length < needed
      ? `only ${alive.length} of ${nodes} nodes were alive`
      : able.length < needed
        ? `${alive.length} of ${nodes} nodes were alive, but only ${able.length} in a condition to take part`
        : `${able.length} of ${nodes} nodes were alive, but no more than ${connected.length} connected with each other`;
  return `${lacking}, ${needed} are needed`;
}

/**
 * The most nodes of which each reaches each other, by what both say. Clusters are small, and
 * few links are down at a time: nodes are left out by branching over one pair that is not connected (a vertex cover).
 */
function largestConnected(nodes: readonly Observation[]): readonly Observation[] {
  const broken = firstBroken(nodes);
  if (broken === null) return nodes;
  const [one, other] = broken.map((out) => largestConnected(nodes.filter((node) => node !== out)));
  return one!.length >= other!.length ? one! : other!;
}

function firstBroken(nodes: readonly Observation[]): readonly [Observation, Observation] | null {
  for (const [place, one] of nodes.entries()) {
    const other = nodes.slice(place + 1).find((peer) => !reach(one, peer));
    if (other !== undefined) return [one, other];
  }
  return null;
}

/** A target that does not tell of its links is taken to be connected. */
const reach = (one: Observation, other: Observation): boolean =>
  (one.connected?.includes(other.node.name) ?? true) && (other.connected?.includes(one.node.name) ?? true);

const namesOf = (observations: readonly Observation[]): string[] => observations.map(({ node }) => node.name);
