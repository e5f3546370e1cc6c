import type { Random } from '@qflow/ports';
import { countOf, type NodeSelection } from '../cluster/selection.ts';
import type { EntryData, RunConfiguration } from '../experiment/configuration.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { harmedTogether } from '../experiment/schedule.ts';
import { startOf, type TimelineEntry } from '../experiment/timeline.ts';
import { faultFrom } from '../faults/catalogue.ts';
import type { Fault, FaultData } from '../faults/fault.ts';
import type { Registry } from '../plugin/registry.ts';
import { configured } from './configured.ts';

/** What a node may suffer beside the experiment's own harm. */
const allKinds = [
  { kind: 'crash' },
  { kind: 'pause' },
  { kind: 'restart' },
  { kind: 'terminate' },
  { kind: 'damage-log', how: 'tear' },
  { kind: 'wipe' },
  { kind: 'partition', shape: 'aside' },
  // Longer than most systems' timeout for their leader.
  { kind: 'latency', delayMs: 700, jitterMs: 300 },
  { kind: 'slow-disk', syncMs: [50, 200] },
  { kind: 'full-disk' },
] as const;

type Kind = (typeof allKinds)[number];

const lingering: ReadonlySet<string> = new Set(['full-disk', 'slow-disk', 'latency']);

function kindsFor({ workload, timeline }: Experiment): readonly Kind[] {
  const unfit = new Set<string>([
    // They show only where nodes write down what they decide.
    ...(workload.decidesNothing === true ? ['full-disk', 'damage-log'] : []),
    // Cuts add up in ways that depend on whom they hit.
    ...(timeline.some(({ fault }) => fault.cuts !== undefined) ? ['partition'] : []),
    // What the experiment asks about has to last long enough for its checks.
    ...timeline.map(({ fault }) => fault.name).filter((name) => lingering.has(name)),
  ]);
  return allKinds.filter(({ kind }) => !unfit.has(kind));
}

const anyNode: NodeSelection = { role: 'any', count: 1 };

/** Most further faults of one run, and how often room for one is looked for. */
const MOST = 3;
const ATTEMPTS = 12;
/** A fault begins at a multiple of this, and lasts for this share of the harm at most; each further attempt is content with less. */
const STEP_MS = 50;
const GREATEST_SHARE = 0.25;
const LESS = 0.7;
const SHORTEST_MS = 100;
/** Until a fault that was healed counts as over: its node starts and catches up. */
const CATCHING_UP_MS = 300;
/** A node that lost its disk takes no part until the others have decided some more: so long it is as good as dead. */
const REJOINING_MS = 1_500;
/** How long an armed node takes to reach its event, mostly. Where it takes longer, the gate lets the next fault wait. */
const ARMED_MS = 500;

/** Of the cluster that the harm is for. */
export interface Members {
  readonly nodes: number;
  readonly tolerance: number;
}

/**
 * Faults to add to a timeline, each of one node for a short while, where the tolerance leaves room for it beside all
 * others. So that damage stays recoverable, no more disks are lost in a whole run than the system tolerates: every
 * acknowledged write then keeps a copy, however late the others catch up. An experiment that goes beyond the tolerance
 * on purpose, or may harm only a share of its own, gets none.
 */
export function drawDamage(
  experiment: Experiment,
  drawn: RunConfiguration,
  tolerance: number,
  registry: Registry,
  random: Random,
): readonly EntryData[] {
  const wanted = random.between(0, MOST);
  if (experiment.beyondTolerance !== undefined || experiment.blastRadius !== undefined) return [];
  const { added, add } = roomIn(experiment, drawn, tolerance, registry);
  for (const [place, entry] of drawTurns(drawn.nodes, random.stream('turns')).entries()) {
    add([entry], random.stream(`turn ${place}`));
  }
  const kinds = kindsFor(experiment);
  let count = 0;
  for (let attempt = 1; attempt <= ATTEMPTS && count < wanted; attempt++) {
    const stream = random.stream(String(attempt));
    const mostMs = Math.max(SHORTEST_MS, Math.floor(drawn.harmMs * GREATEST_SHARE * LESS ** (attempt - 1)));
    count += add(drawEntries(labelFor(attempt, drawn), mostMs, kinds, stream), stream) ? 1 : 0;
  }
  return added;
}

/** Whether the power fails everywhere at once. */
const isOfEverybody = ({ nodes, kind }: EntryData['fault']): boolean => nodes === 'all' && kind === 'crash';

/** Takes further faults into a timeline, at moments at which the tolerance leaves room for them beside all others. */
export function roomIn(experiment: Experiment, drawn: RunConfiguration, tolerance: number, registry: Registry) {
  const members = { nodes: drawn.nodes, tolerance };
  const added: EntryData[] = [];
  let { timeline } = configured(experiment, drawn, registry);
  return {
    added: added as readonly EntryData[],
    /** False when there was no room. The first of the entries begins at 0. */
    add(entries: readonly EntryData[], random: Random): boolean {
      const moments = momentsFor(entries, timeline, drawn.harmMs, members, experiment.isSwarm === true);
      if (moments.length === 0) return false;
      const atMs = moments[random.between(0, moments.length - 1)]!;
      const more = entries.map((entry) => later(entry, atMs));
      const { timeline: all } = configured(
        experiment,
        { ...drawn, timeline: [...drawn.timeline, ...added, ...more] },
        registry,
      );
      if (disksLost(all, tolerance) > Math.max(tolerance, disksLost(timeline, tolerance))) return false;
      // Cuts add up in ways that depend on whom they hit.
      const beside = all.filter((entry) => !isOfEverybody(entry.fault.data));
      if (experiment.isSwarm === true && mostHarmed(beside, drawn.harmMs, members) > tolerance) return false;
      added.push(...more);
      timeline = all;
      return true;
    },
  };
}

/** In a quarter of the seeds each node is killed in its turn, so that what each death leaves behind adds up. */
function drawTurns(nodes: number, random: Random): readonly EntryData[] {
  if (random.unit() >= 0.25) return [];
  return Array.from({ length: nodes }, (_, index) => {
    const fault = { kind: 'restart', nodes: { names: [`n${index + 1}`] } };
    return { label: null, starts: { atMs: 0 }, fault, lastsMs: SHORTEST_MS, repeats: null };
  });
}

/** None of the timeline has it, which may hold drawn damage already. */
export function labelFor(attempt: number, { timeline }: RunConfiguration): string {
  const label = `drawn ${attempt}`;
  return timeline.some((entry) => entry.label === label) ? `${label}, ${timeline.length}` : label;
}

/** One fault, or one that hits its node a second time while it may still be catching up. The first begins at 0. */
function drawEntries(label: string, mostMs: number, kinds: readonly Kind[], random: Random): EntryData[] {
  const lastsMs = random.between(SHORTEST_MS, mostMs);
  const nodes: NodeSelection = { role: random.unit() < 0.5 ? 'any' : 'follower', count: 1 };
  const entry = { label: null, starts: { atMs: 0 }, lastsMs, repeats: null };
  const kind = random.between(0, kinds.length);
  const fault = kinds[kind];
  if (fault !== undefined) return [{ ...entry, fault: faultFrom({ ...fault, nodes } as FaultData).data }];

  // Its start follows its death at once, so that it runs again, and is killed again.
  const againMs = random.between(5, 250);
  return [
    { ...entry, label, fault: { kind: 'restart', nodes }, lastsMs: SHORTEST_MS },
    {
      ...entry,
      starts: { atMs: againMs },
      fault: { kind: 'restart', nodes: { sameAs: label } },
      lastsMs: SHORTEST_MS,
    },
  ];
}

const later = (entry: EntryData, byMs: number): EntryData => {
  const { starts } = entry;
  const moved = 'atMs' in starts ? { atMs: starts.atMs + byMs } : { ...starts, afterMs: starts.afterMs + byMs };
  return { ...entry, starts: moved };
};

/** When faults of one node could begin, so that no more nodes than are tolerated are harmed all of their time. */
function momentsFor(
  entries: readonly EntryData[],
  timeline: readonly TimelineEntry[],
  harmMs: number,
  members: Members,
  isSwarm: boolean,
): readonly number[] {
  // What hits everybody comes when nobody else is harmed.
  const isAlone = entries.some(({ fault }) => isOfEverybody(fault));
  const lengthMs = entries.reduce(
    (longest, { starts, lastsMs }) => Math.max(longest, ('atMs' in starts ? starts.atMs : ARMED_MS) + (lastsMs ?? 0)),
    CATCHING_UP_MS,
  );
  const { changesMs, everybodys, harmedAt } = harmOver(timeline, harmMs, members);
  const full = changesMs.flatMap((fromMs, place) => {
    const toMs = changesMs[place + 1] ?? Number.POSITIVE_INFINITY;
    const isFull = isAlone ? harmedAt(fromMs) > 0 : harmedAt(fromMs, [{ nodes: anyNode }]) > members.tolerance;
    return isFull ? [{ fromMs, toMs }] : [];
  });
  // A swarm run has no bounds of time that a cluster without a quorum would miss.
  const afterMs = !isSwarm && entries.some(({ fault }) => fault.kind === 'wipe') ? REJOINING_MS : CATCHING_UP_MS;
  const isApart = (fromMs: number, span: Span): boolean =>
    span.toMs <= fromMs || span.fromMs >= fromMs + lengthMs + afterMs;
  const all = Array.from(
    { length: Math.floor((harmMs * (isSwarm ? 0.95 : 0.7)) / STEP_MS) + 1 },
    (_, step) => step * STEP_MS,
  );
  const lastMs = Math.max(...entries.map(({ starts }) => ('atMs' in starts ? starts.atMs : starts.afterMs)));
  const moments = all.filter((fromMs) => fromMs + lastMs < harmMs && full.every((span) => isApart(fromMs, span)));
  if (isSwarm) return moments;
  // Who comes back while the links of all are harmed takes as long as they are: better before or after, if that can be.
  const calm = moments.filter((fromMs) => everybodys.every((span) => isApart(fromMs, span)));
  return calm.length > 0 ? calm : moments;
}

export const spoilsDisk = ({ needs, traits = [] }: Fault): boolean =>
  needs.includes('disks.wipe') || traits.includes('loses-data');

/** Disks that a timeline empties or spoils, at most: those of one node count once. */
export function disksLost(timeline: readonly TimelineEntry[], tolerance: number): number {
  const spoiling = timeline.filter(({ fault }) => spoilsDisk(fault));
  const hit = new Map(spoiling.map((entry) => [victimsOf(entry, timeline), entry.repeats?.times ?? 0]));
  return [...hit].reduce((sum, [victims, times]) => sum + countOf(victims.fault.nodes, tolerance) * (1 + times), 0);
}

/** The most nodes harmed at one time, and how long a fault keeps its node away is counted generously. */
export function mostHarmed(timeline: readonly TimelineEntry[], harmMs: number, members: Members): number {
  const { changesMs, harmedAt } = harmOver(timeline, harmMs, members);
  return changesMs.reduce((most, timeMs) => Math.max(most, harmedAt(timeMs)), 0);
}

/** When the last node is back, counted as generously. */
export const overAtMs = (timeline: readonly TimelineEntry[], harmMs: number): number =>
  harmOver(timeline, harmMs, { nodes: 1, tolerance: 0 }).changesMs.at(-1) ?? 0;

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

interface HarmOverTime {
  /** When the links of all nodes are harmed. */
  readonly everybodys: readonly Span[];
  /** When harm begins or is over, in order: it is the same from each to the next. */
  readonly changesMs: readonly number[];
  /** @param more faults that run then, too */
  harmedAt(timeMs: number, more?: readonly Pick<Fault, 'nodes'>[]): number;
}

function harmOver(timeline: readonly TimelineEntry[], harmMs: number, { nodes, tolerance }: Members): HarmOverTime {
  const spans = timeline.flatMap((entry) => {
    const { starts, lastsMs, repeats } = entry;
    const victims = victimsOf(entry, timeline);
    return Array.from({ length: 1 + (repeats?.times ?? 0) }, (_, repetition) => {
      const fromMs = startOf(entry) + repetition * (repeats?.everyMs ?? 0);
      const armedMs = 'when' in starts ? ARMED_MS : 0;
      const toMs = lastsMs === undefined ? harmMs : fromMs + armedMs + lastsMs + CATCHING_UP_MS;
      return { fromMs, toMs, fault: entry.fault, victims, repetition };
    });
  });
  type Harm = (typeof spans)[number];
  // Entries that hit the same nodes harm no further ones; a repetition picks its nodes anew.
  const isSame = (one: Harm, other: Harm): boolean =>
    one.victims === other.victims && one.repetition === other.repetition && other.fault.cuts === undefined;
  return {
    everybodys: spans.filter(({ fault }) => fault.nodes === 'all' && fault.cuts !== undefined),
    changesMs: [...new Set(spans.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].sort((one, other) => one - other),
    harmedAt(timeMs, more = []) {
      const running = spans.filter(({ fromMs, toMs }) => fromMs <= timeMs && timeMs < toMs);
      const distinct = running.filter(
        (one, place) => one.fault.cuts !== undefined || running.findIndex((other) => isSame(one, other)) === place,
      );
      const faults = distinct.map(({ fault, victims }) => ({ ...fault, nodes: victims.fault.nodes }));
      return harmedTogether([...faults, ...more], tolerance, nodes);
    },
  };
}

/** The entry whose nodes this one hits: its own, or an earlier one's. */
function victimsOf(entry: TimelineEntry, timeline: readonly TimelineEntry[]): TimelineEntry {
  const { nodes } = entry.fault;
  if (typeof nodes !== 'object' || !('sameAs' in nodes)) return entry;
  const earlier = timeline.find(({ label }) => label === nodes.sameAs);
  return earlier === undefined ? entry : victimsOf(earlier, timeline);
}
