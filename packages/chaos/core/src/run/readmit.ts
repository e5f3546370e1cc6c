import { lying } from '../cluster/harms/lying.ts';
import type { Stage } from './stage.ts';

/** In a storm a liar is one of the harmed, and as whole as they are when the harm is over. */
export async function readmitLiars({ cluster, experiment }: Pick<Stage, 'cluster' | 'experiment'>): Promise<void> {
  const mayBePutOut =
    experiment.isStorm === true && experiment.timeline.some(({ fault }) => fault.needs.includes(lying.name));
  if (mayBePutOut) await cluster.seats?.readmit?.(cluster.nodes[0]!);
}
