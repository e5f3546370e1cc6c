import type { Random } from '@qflow/ports';
import type { EntryData, RunConfiguration } from '../../experiment/configuration.ts';
import type { FaultData } from '../../faults/fault.ts';
import type { Registry } from '../../plugin/registry.ts';
import { plainConfiguration, startMsOf } from '../configured.ts';
import { spoilsDisk } from '../draw-damage.ts';
import type { DrawRequest } from '../request.ts';
import { drawBareQuorum } from '../swarm/bare-quorum.ts';
import { drawEnd, drawLength, drawQuiet } from '../swarm/draw-course.ts';
import { AFTERMATH_MS, drawAftermath } from './aftermath.ts';
import type { Recipe, Strand } from './recipe.ts';

const LOSER = 'loses its disk';
/** The share of outages that have an aftermath. */
const AFTERMATHS = 0.5;

/** A user's ceiling on the harmed nodes leaves no room for one. */
export const mayHaveOutages = ({ experiment, settings }: Pick<DrawRequest, 'experiment' | 'settings'>): boolean =>
  experiment.isSwarm === true && experiment.survivesOutages === true && (settings.blastRadius ?? 1) === 1;

/**
 * A swarm run whose faults do not wait for each other. Within the tolerance a quorum always goes on, and soon overtakes whatever one
 * node got wrong. Here the quorum is lost and found again many times, with decisions half made.
 */
export function drawOutage(request: DrawRequest, recipe: Recipe): RunConfiguration {
  const { experiment, target, registry, random } = request;
  const plain = withLoad(plainConfiguration({ ...experiment, timeline: [], order: 'written' }), recipe.load);
  const harmMs = drawLength(plain.harmMs, random.stream('length'));
  const tolerance = target.tolerance(plain.nodes);
  const last = random.stream('aftermath');
  const hasAftermath = tolerance > 0 && harmMs > 1.5 * AFTERMATH_MS && last.unit() < AFTERMATHS;
  const untilMs = hasAftermath ? harmMs - AFTERMATH_MS : harmMs;
  const entries = leavingOneNode(recipe.strands, plain.nodes, registry)
    .flatMap((strand, place) => entriesOf(strand, untilMs, registry, random.stream(`times ${place}`)))
    .sort((one, other) => startMsOf(one.starts) - startMsOf(other.starts));
  const aftermath = hasAftermath ? drawAftermath(request, untilMs, LOSER, last) : [];
  const timeline = withOneDiskLost([...entries, ...aftermath], tolerance, registry);
  const conditions = plain.conditions ?? recipe.conditions;
  const whole = { ...plain, conditions, harmMs, timeline, isOutage: true, isTimed: false } as const;
  const ended = (hasAftermath ? drawQuiet : drawEnd)(whole, random.stream('end'));
  return drawBareQuorum({ ...request, random: random.stream('bare') }, ended);
}

/** Faults of links need a node to begin at that nothing else has taken. */
function leavingOneNode(strands: readonly Strand[], nodes: number, registry: Registry): readonly Strand[] {
  const tooMany = strands.filter(({ fault }) => registry.fault(fault).cuts === undefined).slice(Math.max(1, nodes - 1));
  return strands.filter((strand) => !tooMany.includes(strand));
}

/** The baseline keeps its number of operations, without which there is no steady state. */
export function withLoad(plain: RunConfiguration, load: number): RunConfiguration {
  const { workload, baselineMs } = plain;
  const rate = workload?.options.ratePerSecond;
  if (workload === null || typeof rate !== 'number') return plain;
  const options = { ...workload.options, ratePerSecond: Math.ceil(rate * load) };
  return { ...plain, workload: { ...workload, options }, baselineMs: Math.ceil(baselineMs / load) };
}

function entriesOf(strand: Strand, harmMs: number, registry: Registry, random: Random): readonly EntryData[] {
  const entries: EntryData[] = [];
  for (let atMs = random.between(0, Math.min(strand.restMs, harmMs - 1)); atMs < harmMs;) {
    const forMs = Math.ceil(Math.min(harmMs - atMs, strand.lastsMs * 2 ** (2 * random.unit() - 1)));
    // A loop takes its time while it is injected.
    const isLoop = strand.fault.kind === 'crash-loop';
    const fault = registry.fault(isLoop ? { ...strand.fault, forMs } : strand.fault).data;
    entries.push({ label: null, starts: { atMs }, fault, lastsMs: isLoop ? 1 : forMs, repeats: null });
    atMs += forMs + random.between(1, strand.restMs);
  }
  return entries;
}

/** It is always the same node that loses its data: every acknowledged write then keeps a copy. */
export function withOneDiskLost(entries: readonly EntryData[], tolerance: number, registry: Registry): EntryData[] {
  const spoiling = entries.filter(({ fault }) => spoilsDisk(registry.fault(fault as FaultData)));
  return entries.flatMap((entry) => {
    if (!spoiling.includes(entry)) return entry;
    if (tolerance === 0) return [];
    if (entry === spoiling[0]) return { ...entry, label: LOSER };
    return { ...entry, fault: { ...entry.fault, nodes: { sameAs: LOSER } } };
  });
}
