import { countOf, describeSelection, type NodeSelection } from '../cluster/selection.ts';
import { describeFault } from '../faults/describe.ts';
import type { Fault } from '../faults/fault.ts';
import type { Experiment, LeftOut } from './experiment.ts';
import { apart, mostVictims } from './resize.ts';

/** How many nodes a share of them is, rounded down; the tiny addition forgives 0.28999… of what was meant as 0.29. */
export const allowedNodes = (share: number, nodes: number): number => Math.floor(share * nodes + 1e-9);

/**
 * The experiment within a blast radius, or null: with fewer victims, with faults one after the other, and without optional
 * faults that are too large. Each change stands in `leftOut`.
 */
export function withinRadius(experiment: Experiment, radius: number, tolerance: number): Experiment | null {
  const { nodes } = experiment.cluster;
  const most = allowedNodes(radius, nodes);
  if (mostVictims(experiment, tolerance) <= most) return experiment;
  if (most === 0 || experiment.needsEveryVictim === true) return null;

  const lost = new Set<string>();
  const kept = experiment.timeline.flatMap((written) => {
    const entry = { ...written, fault: onAtMost(most, written.fault, tolerance) };
    if (entry.fault !== written.fault) lost.add(`further victims of "${entry.fault.name}"`);
    if (entry.ifPossible !== true || mostVictims({ ...experiment, timeline: [entry] }, tolerance) <= most)
      return [entry];
    for (const what of [describeFault(entry.fault), ...(entry.judgedBy ?? [])]) lost.add(what);
    return [];
  });
  const timeline = apart({ ...experiment, timeline: kept }, tolerance, most);
  if (timeline.length === 0 || mostVictims({ ...experiment, timeline }, tolerance) > most) return null;
  if (timeline !== kept) lost.add('the overlap of its faults');

  const why = `a blast radius of ${radius} allows ${most} of ${nodes} nodes`;
  return {
    ...experiment,
    timeline,
    checks: experiment.checks.filter(({ name }) => !lost.has(name)),
    leftOut: [...(experiment.leftOut ?? []), ...[...lost].map((what): LeftOut => ({ what, why }))],
  };
}

/** The same fault on at most so many nodes, if it picks its victims by role and does not mean to exceed the tolerance. */
function onAtMost(most: number, fault: Fault, tolerance: number): Fault {
  const { nodes } = fault;
  if (typeof nodes !== 'object' || !('role' in nodes)) return fault;
  const count = countOf(nodes, tolerance);
  return count <= most || count > tolerance ? fault : onNodes({ role: nodes.role, count: most }, fault);
}

/** The same fault with other victims. */
export function onNodes(nodes: NodeSelection, fault: Fault): Fault {
  return {
    ...fault,
    nodes,
    data: { ...fault.data, nodes },
    describe: () => fault.describe().replace(describeSelection(fault.nodes), describeSelection(nodes)),
    ...(fault.atIntensity === undefined ? {} : { atIntensity: (level) => onNodes(nodes, fault.atIntensity!(level)) }),
  };
}
