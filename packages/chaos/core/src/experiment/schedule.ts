import type { Random } from '@qflow/ports';
import type { ClusterNode } from '../cluster/node.ts';
import { countOf, type NodeSelection } from '../cluster/selection.ts';
import { clusterNodesOf } from '../cluster/services.ts';
import type { Fault } from '../faults/fault.ts';
import type { ChaosTestConfig } from '../settings/settings.ts';
import { cutOff } from './cut-off-nodes.ts';
import type { Experiment } from './experiment.ts';
import { inOrder } from './order.ts';
import { fillsDuration } from './rounds.ts';
import { longestHoldMs } from './terms.ts';
import { startOf, type TimelineEntry } from './timeline.ts';

/** One opportunity for harm, with its time as the settings stretch it, and whether it is used. */
export interface Opportunity {
  readonly entry: TimelineEntry;
  /** Milliseconds from the start of the harm window. */
  readonly atMs: number;
  /** Where a timeline runs in sections, `atMs` counts from this start of its section. */
  readonly offsetMs?: number;
  readonly lastsMs: number | null;
  /** Longest time by which waiting for the system may prolong it. */
  readonly holdMs?: number;
  /** Why it is left out, or null when it is used. */
  readonly leftOut: string | null;
}

export interface Schedule {
  /** Length of the harm window in milliseconds; in a long run, of one round. */
  readonly harmMs: number;
  readonly opportunities: readonly Opportunity[];
  /** Each waits until the one before is healed, however long that takes. */
  readonly isOneByOne: boolean;
  /** Nothing is harmed, on purpose (`failureRate` 0). */
  readonly isControlRun: boolean;
}

/**
 * What a run will do, from the experiment, the settings and the seed alone.
 * The first opportunity of each entry is always used; repetitions with probability `failureRate`; none at rate 0.
 * A fault with a range is as hard as `intensity` says. Another `duration` stretches or shrinks the whole timeline with the window,
 * unless the run has rounds: then this is the schedule of one round.
 */
export function scheduleOf(experiment: Experiment, settings: ChaosTestConfig, random: Pick<Random, 'unit'>): Schedule {
  const harmMs = fillsDuration(experiment, settings) ? experiment.harmMs : (settings.duration ?? experiment.harmMs);
  const holdMs = longestHoldMs(experiment.terms ?? {});
  const stretch = harmMs / experiment.harmMs;
  const isControlRun = settings.failureRate === 0;

  const timeline = inOrder(experiment, random).map((entry) => asHardAs(entry, settings.intensity));
  const opportunities = timeline.flatMap((entry) => {
    const { everyMs, times } = entry.repeats ?? { everyMs: 0, times: 0 };
    return Array.from({ length: times + 1 }, (_, repetition): Opportunity => {
      const used = repetition === 0 || random.unit() < settings.failureRate;
      return {
        entry,
        atMs: (startOf(entry) + everyMs * repetition) * stretch,
        lastsMs: entry.lastsMs === undefined ? null : entry.lastsMs * stretch,
        holdMs: holdMs * timeline.filter((other) => mayHoldUp(other, entry)).length,
        leftOut: isControlRun ? 'control run: failureRate is 0' : used ? null : 'failureRate left this repetition out',
      };
    });
  });
  return { harmMs, opportunities, isOneByOne: experiment.order === 'drawn', isControlRun };
}

/** Whether the timeline may stand still for one entry while the fault of another, or its own, is in force. */
function mayHoldUp(entry: TimelineEntry, lasting: TimelineEntry): boolean {
  if (lasting.lastsMs === undefined) return true;
  if (entry === lasting) return entry.awaitsFailover === true || entry.outlastsFailover === true;
  return startOf(entry) >= startOf(lasting) && startOf(entry) < startOf(lasting) + lasting.lastsMs;
}

/** The planned end of a fault, less a microsecond: rounding must not let it overlap with one that begins then. */
export const plannedEndMs = ({ atMs, lastsMs }: Opportunity): number => atMs + (lastsMs ?? Infinity) - 0.001;

/** Faults that have a range are as hard as the settings say; the others are done or not. */
const asHardAs = (entry: TimelineEntry, intensity: number): TimelineEntry =>
  entry.fault.atIntensity === undefined ? entry : { ...entry, fault: entry.fault.atIntensity(intensity) };

/** What a fault may last longer than it is meant to, for arming, proving and healing, before its watchdog undoes it. */
const OVERTIME_MS = 120_000;

/** The greatest duration of a fault's harm, in milliseconds from its registration: written to the journal with each undo. */
export const greatestDurationMs = ({ atMs, lastsMs, holdMs = 0 }: Opportunity, harmMs: number): number =>
  (lastsMs ?? Math.max(0, harmMs - atMs)) + holdMs + OVERTIME_MS;

/** The most nodes that may be harmed at one time, if every fault does what its selection says. */
export function greatestHarm({ opportunities, harmMs }: Schedule, tolerance: number, size: number): number {
  const used = opportunities.filter(({ leftOut }) => leftOut === null);
  const harmedAt = (timeMs: number): number => {
    const running = used.filter(
      ({ atMs, lastsMs }) => atMs <= timeMs && timeMs < (lastsMs === null ? harmMs : atMs + lastsMs),
    );
    const faults = running.map(({ entry: { fault, label } }) => ({
      nodes: fault.nodes,
      cuts: fault.cuts,
      byzantine: fault.byzantine,
      label,
    }));
    return harmedTogether(faults, tolerance, size);
  };
  return used.reduce((most, { atMs }) => Math.max(most, harmedAt(atMs)), 0);
}

interface Harm extends Pick<Fault, 'nodes'> {
  readonly cuts?: Fault['cuts'] | undefined;
  readonly byzantine?: Fault['byzantine'] | undefined;
  /** By which `sameAs` means its nodes. */
  readonly label?: string | undefined;
}

/** Whether the victims of a fault are faulty themselves, and not only by the links that it cuts. */
export const harmsVictims = ({ cuts, byzantine }: Harm): boolean => cuts === undefined || byzantine !== undefined;

/**
 * How many nodes are harmed while these faults run: each fault's own victims, and whoever all cuts of links together, and the
 * absence of those victims, keep from every quorum.
 */
export function harmedTogether(faults: readonly Harm[], tolerance: number, size: number): number {
  const nodes = clusterNodesOf({}, size);
  const own = faults.filter(harmsVictims);
  const down = new Set(own.flatMap(({ nodes: chosen }) => (isNamed(chosen) ? chosen.names : [])));
  // A node that several faults name counts once; a role never picks a node that another fault holds.
  const picked = own.filter(({ nodes: chosen }) => !isNamed(chosen));
  const victims = picked.some(({ nodes: chosen }) => chosen === 'all')
    ? size
    : picked.reduce((sum, fault) => sum + countOf(fault.nodes, tolerance, size), down.size);
  // Links are cut from the first ones on: victims that have no names are others, where there are any.
  const others = nodes.filter(({ name }) => !down.has(name)).reverse();
  const hit = new Map<string, readonly ClusterNode[]>();
  const victimsOf = new Map<Harm, readonly ClusterNode[]>();
  for (const fault of own) {
    const { nodes: chosen, label } = fault;
    const count = isNamed(chosen) ? 0 : countOf(chosen, tolerance, size);
    const theirs = isNamed(chosen) ? likely(chosen, nodes, tolerance) : others.splice(0, count);
    if (label !== undefined) hit.set(label, theirs);
    victimsOf.set(fault, theirs);
    for (const { name } of theirs) down.add(name);
  }
  const cut = faults.flatMap((fault) => {
    const { nodes: chosen, cuts } = fault;
    const same = typeof chosen === 'object' && 'sameAs' in chosen ? hit.get(chosen.sameAs) : victimsOf.get(fault);
    return cuts?.({ nodes, tolerance }, same ?? likely(chosen, nodes, tolerance)) ?? [];
  });
  const names = nodes.map(({ name }) => name);
  return victims + cutOff({ names, cut, down, quorum: size - tolerance }).length;
}

const isNamed = (selection: NodeSelection): selection is Extract<NodeSelection, { names: readonly string[] }> =>
  typeof selection === 'object' && 'names' in selection;

/** As many nodes as a selection stands for; which ones does not matter, where it does not name them. */
export function likely(
  selection: NodeSelection,
  nodes: readonly ClusterNode[],
  tolerance: number,
): readonly ClusterNode[] {
  if (isNamed(selection)) {
    return nodes.filter(({ name }) => selection.names.includes(name));
  }
  const isKnown = typeof selection !== 'object' || !('sameAs' in selection);
  return nodes.slice(0, isKnown ? countOf(selection, tolerance, nodes.length) : tolerance);
}
