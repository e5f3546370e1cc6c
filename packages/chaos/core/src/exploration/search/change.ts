import type { Random } from '@qflow/ports';
import type { RunConfiguration } from '../../experiment/configuration.ts';
import { draw, drawFurther, drawWorld } from '../draw.ts';
import type { DrawRequest } from '../request.ts';

/**
 * A configuration near to one that showed something new. It stays within what a drawn one may be: the experiment's own harm stays
 * as it is, and further damage only goes where the tolerance leaves room.
 */
export function change(request: DrawRequest, configuration: RunConfiguration): RunConfiguration {
  const { experiment, random } = request;
  const written = experiment.isSwarm === true ? 0 : experiment.timeline.length;
  const own = { ...configuration, timeline: configuration.timeline.slice(0, written) };
  const further = (from: RunConfiguration, stream: Random): RunConfiguration => {
    const damage = drawFurther(request, from, stream);
    return { ...from, timeline: [...from.timeline, ...damage] };
  };
  const changes: readonly (() => RunConfiguration)[] = [
    // The same world with other harm, or with more of it.
    () => further(own, random.stream('harm')),
    () => further(configuration, random.stream('harm')),
    // The same harm in another world, as one that is drawn has it.
    () => ({
      ...configuration,
      conditions: experiment.cluster.conditions ?? drawWorld(request, configuration.nodes, random.stream('world')),
    }),
    () => draw(request),
  ];
  return changes[random.between(0, changes.length - 1)]!();
}
