import type { DirectedLink } from '../cluster/controls.ts';
import type { ClusterNode } from '../cluster/node.ts';
import { type NodeSelection, serviceNamedBy } from '../cluster/selection.ts';
import { serviceIn, type Topology } from '../cluster/services.ts';
import { settingsSchema } from '../settings/settings.ts';
import { cutOff } from './cut-off-nodes.ts';
import type { Experiment } from './experiment.ts';
import { greatestHarm, likely, scheduleOf } from './schedule.ts';
import { startOf, type TimelineEntry } from './timeline.ts';

/** Why a fault that was written for a cluster of another size cannot be had in one of this size, or null. */
export function whyNotAmong(topology: Topology, { fault }: TimelineEntry): string | null {
  const { nodes, tolerance } = topology;
  const size = nodes.length;
  const { nodes: selection } = fault;
  const names = typeof selection === 'object' && 'names' in selection ? selection.names : [];
  const strange = names.find((name) => !nodes.some((node) => node.name === name));
  if (strange !== undefined) return `there is no ${strange} among ${size} nodes`;
  if (size === 1 && typeof selection === 'object' && 'nextTo' in selection) return 'there is none next to it';
  try {
    const pool = names.length > 0 || selection === 'all' ? topology : serviceIn(topology, serviceNamedBy(selection));
    const victims = likely(selection, pool.nodes, pool.tolerance);
    if (typeof selection === 'object' && 'role' in selection && victims.length === 0) {
      return `of ${pool.nodes.length} nodes none is left for it`;
    }
    if (fault.links?.({ nodes, tolerance }, victims).length === 0) return `among ${size} nodes it is on no link`;
    const cut = fault.cuts?.({ nodes, tolerance }, victims) ?? [];
    return cut.length > 0 && isTooMany(selection) && leavesQuorum(cut, nodes, tolerance)
      ? `some of ${size} nodes are a quorum all the same`
      : null;
  } catch (thrown) {
    if (thrown instanceof RangeError) return thrown.message;
    throw thrown;
  }
}

/** The entry with its other fault, where only that one has a meaning among these nodes. */
export function fittingAmong(topology: Topology, entry: TimelineEntry): TimelineEntry {
  if (entry.otherwise === undefined || whyNotAmong(topology, entry) === null) return entry;
  return { ...entry, fault: entry.otherwise };
}

const isTooMany = (selection: NodeSelection): boolean =>
  typeof selection === 'object' && 'count' in selection && selection.count === 'too-many';

/** Where a quorum is a bare majority, one of two sides has it. */
function leavesQuorum(cut: readonly DirectedLink[], nodes: readonly ClusterNode[], tolerance: number): boolean {
  const names = nodes.map(({ name }) => name);
  return cutOff({ names, cut, down: new Set(), quorum: nodes.length - tolerance }).length < nodes.length;
}

/** The most nodes under fault at once, whichever repetitions a seed picks. */
export function mostVictims(experiment: Experiment, tolerance: number): number {
  const schedule = scheduleOf(experiment, settingsSchema.parse({ failureRate: 1 }), { unit: () => 0 });
  return greatestHarm(schedule, tolerance, experiment.cluster.nodes);
}

/** In a cluster that does not bear all of it at once, what was to last until the end is healed half-way to the next harm. */
export function apart(experiment: Experiment, tolerance: number, most = Infinity): readonly TimelineEntry[] {
  const { timeline, beyondTolerance } = experiment;
  const bears = beyondTolerance?.nodes ?? Math.min(tolerance, most);
  if (mostVictims(experiment, tolerance) <= bears) return timeline;
  return timeline.map((entry, place) => {
    const next = timeline[place + 1];
    return entry.lastsMs !== undefined || next === undefined
      ? entry
      : { ...entry, lastsMs: (startOf(next) - startOf(entry)) / 2 };
  });
}
