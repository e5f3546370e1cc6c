import type { Random } from '@qflow/ports';
import type { EntryData, RunConfiguration } from '../../experiment/configuration.ts';
import type { FaultData } from '../../faults/fault.ts';
import { pickGenerator } from '../../plugin/generators.ts';
import { plainConfiguration } from '../configured.ts';
import { withLoad, withOneDiskLost } from '../outage/draw-outage.ts';
import { drawRecipe } from '../outage/recipe.ts';
import type { DrawRequest } from '../request.ts';
import { drawLength } from '../swarm/draw-course.ts';
import { one } from '../swarm/weather.ts';

const BEGINS_WITHIN_MS = 1_500;
/** Long setbacks are more likely: only they make a node catch up from a snapshot. */
const SETBACK_MS = { least: 100, most: 3_000 } as const;
const LONGEST_REST_MS = 1_000;
/** The share of permanent-fault runs whose last setbacks find the cluster at rest, and how much of the time that is at most. */
const LULLS = 0.4;
const LONGEST_LULL = 0.4;
const RASH_CLIENTS = 0.5;

/**
 * A swarm run in which one fault never ends, while other nodes suffer setbacks one after the other. Short faults hide a node that cannot
 * recover beside them: it only has to wait. Here it has to do so before anything is healed.
 */
export function drawPermanentFault(request: DrawRequest): RunConfiguration {
  const { experiment, target, registry, random } = request;
  const { conditions, load } = drawRecipe(request);
  const plain = withLoad(plainConfiguration({ ...experiment, timeline: [], order: 'written' }), load);
  const harmMs = drawLength(plain.harmMs, random.stream('length'));
  const { fault, setbacks } = pickGenerator(registry.generators.permanent, random)(random.stream('lasting'));
  const course = random.stream('course');
  const fromMs = course.between(0, Math.min(BEGINS_WITHIN_MS, harmMs - 1));
  const entries = [entryOf(fault, fromMs, null), ...drawSetbacks(setbacks, fromMs, harmMs, random.stream('setbacks'))];
  const timeline = entries.map((entry) => ({ ...entry, fault: registry.fault(entry.fault as FaultData).data }));
  const lull = course.unit() < LULLS ? LONGEST_LULL * Math.sqrt(course.unit()) : 0;
  return {
    ...plain,
    conditions:
      plain.conditions ??
      (conditions && { ...conditions, limits: { ...conditions.limits, rashClients: RASH_CLIENTS } }),
    harmMs,
    timeline: withOneDiskLost(timeline, target.tolerance(plain.nodes), registry),
    siege: { asksForMs: Math.round(harmMs * (1 - lull)) },
    endsQuietly: true,
    isOutage: true,
    isTimed: false,
  };
}

/** Of one or two kinds, so that the same thing often happens several times. */
function drawSetbacks(kinds: readonly FaultData[], fromMs: number, toMs: number, random: Random): EntryData[] {
  const some = Array.from({ length: random.between(1, 2) }, () => kinds[random.between(0, kinds.length - 1)]!);
  const entries: EntryData[] = [];
  for (let atMs = fromMs + random.between(1, LONGEST_REST_MS); atMs < toMs;) {
    const lastsMs = Math.round(SETBACK_MS.least * (SETBACK_MS.most / SETBACK_MS.least) ** Math.sqrt(random.unit()));
    entries.push(entryOf(some[random.between(0, some.length - 1)]!, atMs, lastsMs));
    atMs += lastsMs + random.between(1, LONGEST_REST_MS);
  }
  return entries;
}

const entryOf = (fault: FaultData, atMs: number, lastsMs: number | null): EntryData => ({
  label: null,
  starts: { atMs },
  fault: { nodes: one, ...fault },
  lastsMs,
  repeats: null,
});
