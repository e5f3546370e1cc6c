import { uniqBy } from 'es-toolkit/array';
import { countOf, type NodeSelection } from '../cluster/selection.ts';
import { reachedBy, serviceIn, type Topology } from '../cluster/services.ts';
import { onNodes } from '../experiment/radius.ts';
import type { Opportunity, Schedule } from '../experiment/schedule.ts';
import { at } from '../experiment/timeline.ts';
import type { Fault } from '../faults/fault.ts';

/** `share` is of the victims, at least one, and of the intensity. */
const steps = [
  { share: 0, lastsMs: (fullMs: number) => Math.min(1_000, fullMs / 4) },
  { share: 0.5, lastsMs: (fullMs: number) => fullMs / 2 },
];

/** Why a fault cannot begin on one instance, or null. */
export function whyNoRamp({ rolls, links, data: { shape = 'apart' } }: Fault): string | null {
  const spansCluster = links !== undefined && shape !== 'apart' && shape !== 'aside';
  return rolls === true || spansCluster ? 'it cannot begin on one instance' : null;
}

/** The steps that lead up to a schedule. A step has a schedule of one smaller fault for each kind and service. */
export function rampSteps(full: Schedule, topology: Topology, intensity: number): readonly (readonly Schedule[])[] {
  const used = full.opportunities.filter(({ leftOut }) => leftOut === null);
  const distinct = uniqBy(used, ({ entry: { fault } }) =>
    [fault.name, ...reachedBy(fault.nodes, topology.services ?? []).map(({ name }) => name)].join(),
  );
  if (distinct.length === 0) return [];

  return steps.map((step) =>
    distinct.map(({ entry: { fault }, atMs, lastsMs: fullMs }) => {
      const nodes = partOf(fault.nodes, step.share, topology, used);
      const lastsMs = step.lastsMs(fullMs ?? full.harmMs - atMs);
      const entry = at(0, onNodes(nodes, fault.atIntensity?.(intensity * step.share) ?? fault), { lastsMs });
      return { ...full, harmMs: lastsMs, opportunities: [{ entry, atMs: 0, lastsMs, leftOut: null }] };
    }),
  );
}

function partOf(
  selection: NodeSelection,
  share: number,
  topology: Topology,
  all: readonly Opportunity[],
): NodeSelection {
  const part = (count: number): number => Math.max(1, Math.floor(count * share));
  if (selection === 'leader') return selection;
  if (selection === 'all') return partOf({ role: 'any', count: { allBut: 0 } }, share, topology, all);
  if ('names' in selection) return { names: selection.names.slice(0, part(selection.names.length)) };
  if ('role' in selection) {
    const { nodes, tolerance } = serviceIn(topology, selection.service);
    return { ...selection, count: part(countOf(selection, tolerance, nodes.length)) };
  }
  const label = 'sameAs' in selection ? selection.sameAs : selection.nextTo;
  const earlier = all.find(({ entry }) => entry.label === label);
  return partOf(
    earlier?.entry.fault.nodes ?? 'all',
    0,
    topology,
    all.filter((one) => one !== earlier),
  );
}
