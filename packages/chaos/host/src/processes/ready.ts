import { type Cluster, type ClusterNode, type Observation, startTimeoutMs } from '@qflow/core';
import { until } from '../child/until.ts';

/** A cluster that did not become whole. */
export class ClusterNotReady extends Error {
  override readonly name = 'ClusterNotReady';

  constructor(why: string, observations: readonly Observation[]) {
    const seen = observations.map((observation) => describe(observation, observations.length));
    super(`The cluster did not become ready: ${why}; ${seen.join('; ')}`);
  }
}

export const startsWithinHint = 'if it needs longer, raise the setting "startsWithin" of the target';

/**
 * Resolves once every node answers and, where the target tells, is connected to all others.
 * @param ended a node that ended, so that waiting has no use any more
 * @throws ClusterNotReady
 */
export async function untilReady(
  { clock, nodes, observe }: Pick<Cluster, 'clock' | 'nodes' | 'observe'>,
  ended: () => ClusterNode | undefined,
  withinMs = startTimeoutMs({}),
): Promise<void> {
  let observations: readonly Observation[] = [];
  async function isReady(): Promise<boolean> {
    observations = await observe(1_000);
    if (observations.every((seen) => isWhole(seen, nodes.length))) return true;
    const lost = ended();
    if (lost !== undefined) throw new ClusterNotReady(`${lost.name} ended`, observations);
    return false;
  }
  if (await until(clock, isReady, { withinMs })) return;
  throw new ClusterNotReady(`${withinMs} ms have passed (${startsWithinHint})`, observations);
}

const isWhole = ({ answered, connected }: Observation, size: number): boolean =>
  answered && (connected === undefined || connected.length === size - 1);

function describe({ node, answered, cause, connected = [] }: Observation, size: number): string {
  return answered
    ? `${node.name} is connected to ${connected.length} of ${size - 1} others`
    : `${node.name} does not answer${cause === undefined ? '' : `: ${cause}`}`;
}
