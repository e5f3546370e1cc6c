import type { Random } from '@qflow/ports';
import type { Conditions } from '../../cluster/conditions.ts';
import type { ArmedStop } from '../../cluster/harms/stop-armed.ts';
import type { FaultData } from '../../faults/fault.ts';
import { pickGenerator } from '../../plugin/generators.ts';
import type { Registry } from '../../plugin/registry.ts';
import { drawConditions } from '../draw-conditions.ts';
import type { DrawRequest } from '../request.ts';
import { drawSwarmWorld } from '../swarm/draw-course.ts';
import { drawMoment, one } from '../swarm/weather.ts';

/** One fault that comes again and again, each time at any node. */
export interface Strand {
  readonly fault: FaultData;
  /** How long it mostly lasts. */
  readonly lastsMs: number;
  /** From its end until it comes again, at most. */
  readonly restMs: number;
}

/** What an outage is made of. Its seed decides the rest: when each fault comes, and whom it hits. */
export interface Recipe {
  readonly strands: readonly Strand[];
  readonly conditions: Conditions | null;
  /** The share of the experiment's own rate of operations. */
  readonly load: number;
}

export const STRANDS = { least: 2, most: 5 } as const;
/** Shares of all strands. The others harm the links of all nodes. */
const LOOPS = 0.2;
const OF_ONE_NODE = 0.55;

/** The share of outages in which one node is faulty throughout. Only then do nodes that catch up often meet it. */
const FAULTY_THROUGHOUT = 0.2;

export function drawRecipe(
  { experiment, target, registry, random }: DrawRequest,
  leastStrands: number = STRANDS.least,
): Recipe {
  const length = random.stream('strands').between(leastStrands, STRANDS.most);
  const conditions = drawConditions(experiment.cluster.nodes, experiment.harmMs, random);
  const strands = Array.from({ length }, (_, place) => drawStrand(target, registry, random.stream(`strand ${place}`)));
  // Stored seeds depend on this name.
  const lasting = random.stream('liar');
  if (lasting.unit() < FAULTY_THROUGHOUT) {
    const fault = pickGenerator(registry.generators.throughout, lasting)(lasting, target.messages ?? []);
    strands[0] = { fault: { ...fault, nodes: one }, lastsMs: 2 * experiment.harmMs, restMs: 100 };
  }
  return {
    strands,
    conditions: conditions && drawSwarmWorld(conditions, target.knobs ?? [], random.stream('storm')),
    load: 0.4 + 0.6 * random.stream('load').unit(),
  };
}

function drawStrand(
  { reports = [], messages = [] }: DrawRequest['target'],
  { generators }: Registry,
  random: Random,
): Strand {
  const pace = { lastsMs: mostlyLong(30, 5_000, random), restMs: mostlyLong(100, 3_000, random) };
  const sort = random.unit();
  if (sort < LOOPS && reports.length > 0) return { ...pace, fault: loopAt(drawMoment(reports, random)) };
  const [kinds, nodes] = sort < LOOPS + OF_ONE_NODE ? [generators.ofOne, one] : [generators.ofAll, 'all' as const];
  const fault = kinds[random.between(0, kinds.length - 1)]!(random, messages);
  return { ...pace, fault: { ...fault, nodes, ...withoutQuorum[fault.kind] } };
}

const withoutQuorum: Readonly<Record<string, Partial<FaultData>>> = {
  // Of all nodes some are dead already.
  crash: { nodes: one },
  // Nobody else may have anything to write.
  'full-disk': { provedWithinMs: 600 },
};

/** Its strand decides how long each loop goes on. */
export const loopAt = ({ event, nth, where = {} }: ArmedStop): FaultData => ({
  kind: 'crash-loop',
  nodes: one,
  event,
  nth,
  where,
  forMs: 1,
});

const mostlyLong = (leastMs: number, mostMs: number, random: Random): number =>
  Math.round(leastMs * (mostMs / leastMs) ** Math.sqrt(random.unit()));
