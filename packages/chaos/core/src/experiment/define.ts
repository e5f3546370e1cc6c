import * as z from 'zod';
import { type Capability, capabilities } from '../cluster/harms/table.ts';
import { dependsOnTarget } from '../cluster/selection.ts';
import { clusterNodesOf, type Topology } from '../cluster/services.ts';
import type { Target } from '../cluster/target.ts';
import { toleranceOf } from '../cluster/tolerance.ts';
import { Misuse } from '../settings/misuse.ts';
import type { Experiment } from './experiment.ts';
import { whyFixed } from './order.ts';
import { likely } from './schedule.ts';
import { startOf, type TimelineEntry } from './timeline.ts';

/** An experiment as it is written down: what is absent takes a default. */
export type ExperimentDefinition = Omit<Experiment, 'baselineMs' | 'harmMs'> &
  Partial<Pick<Experiment, 'baselineMs' | 'harmMs'>>;

const share = z.number().min(0).max(1);
const positiveMs = z.number().positive();
const definitionSchema = z.object({
  name: z
    .string()
    .regex(
      /^[a-z][a-z0-9-]*\/[a-z][a-z0-9-]*$/,
      'must look like suite/experiment, in lower-case letters, digits and dashes',
    ),
  question: z.string().min(1),
  expectation: z.string().min(1),
  about: z.enum(['leader', 'quorum', 'peers']).optional(),
  cluster: z.object({ nodes: z.int().min(1).max(64) }),
  blastRadius: share.optional(),
  beyondTolerance: z.object({ nodes: z.int().positive(), why: z.string().min(1) }).optional(),
  steadyState: z.object({ successShare: share }).optional(),
  baselineMs: positiveMs,
  harmMs: positiveMs,
  recovery: z.object({ withinMs: positiveMs }),
  timeline: z.array(
    z.object({
      lastsMs: positiveMs.optional(),
      repeats: z.object({ everyMs: positiveMs, times: z.int().positive() }).optional(),
    }),
  ),
  checks: z.array(z.object({ name: z.string().min(1) })).min(1, 'an experiment without a check answers nothing'),
  answeredBy: z.array(z.string()).min(1, 'a question that no check answers has no answer').optional(),
});

/** Checks a definition, fills in what it leaves out, and freezes it. @throws Misuse naming the experiment and the field */
export function experiment(definition: ExperimentDefinition): Experiment {
  const complete = unsizedExperiment(definition);
  const nodes = clusterNodesOf({}, complete.cluster.nodes);
  checkLinks(complete, { nodes, tolerance: Math.floor((nodes.length - 1) / 3) });
  return complete;
}

/** As `experiment`, for a definition whose target decides the size. `sizedFor` checks its nodes and shapes. @throws Misuse */
export function unsizedExperiment(definition: ExperimentDefinition): Experiment {
  const complete: Experiment = {
    ...definition,
    baselineMs: definition.baselineMs ?? 2_000,
    harmMs: definition.harmMs ?? Math.max(1_000, ...definition.timeline.map(endOf)),
  };

  const checked = definitionSchema.safeParse(complete);
  const issue = checked.error?.issues[0];
  if (issue !== undefined) throw wrong(complete, `${issue.path.join('.')}: ${issue.message}`);

  checkNames(complete);
  checkTimeline(complete);
  return freeze(complete);
}

/** The number of nodes in a run on this target: its own, if it has one. */
export const sizeOf = ({ services, size, attached }: Target, wanted: number): number =>
  services?.flatMap(({ nodes }) => nodes).length ?? attached?.nodes ?? size ?? wanted;

/** The experiment in the target's size. @throws Misuse for a node or a shape that a cluster of this size does not have */
export function sizedFor(target: Target, unsized: Experiment): Experiment {
  const size = sizeOf(target, unsized.cluster.nodes);
  const nodes = clusterNodesOf(target, size);
  checkNamedNodes(unsized, nodes);
  checkLinks(unsized, { nodes, tolerance: toleranceOf(target, size) ?? 0 });
  return freeze({ ...unsized, cluster: { ...unsized.cluster, nodes: size } });
}

/** `nodes` of `nodes/leader-failure`. */
export const suiteOf = ({ name }: Pick<Experiment, 'name'>): string => name.slice(0, name.indexOf('/'));

/** Everything that the faults and the moments of an experiment need. */
export function needsOf({ timeline, cases }: Pick<Experiment, 'timeline' | 'cases'>): readonly Capability[] {
  const needed = new Set<Capability>(cases?.needs);
  for (const { fault, starts } of timeline) {
    for (const need of fault.needs) needed.add(need);
    if ('when' in starts) needed.add('trace.arm');
  }
  return [...new Set([...capabilities.filter((capability) => needed.has(capability)), ...needed])];
}

function checkNames(complete: Experiment): void {
  const names = complete.checks.map(({ name }) => name);
  const twice = names.find((name, place) => names.indexOf(name) !== place);
  if (twice !== undefined) throw wrong(complete, `checks: "${twice}" stands twice`);
  const unknown = complete.answeredBy?.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    throw wrong(complete, `answeredBy: "${unknown}" is none of its checks, which are ${names.join(', ')}`);
  }
}

function checkTimeline(complete: Experiment): void {
  const fixed = complete.order === 'drawn' ? whyFixed(complete.timeline) : null;
  if (fixed !== null) throw wrong(complete, `order: it cannot be random, since ${fixed}`);
  const labels = new Set<string>();
  complete.timeline.forEach((entry, place) => {
    const start = startOf(entry);
    if (!(start >= 0 && start < complete.harmMs)) {
      throw wrong(
        complete,
        `timeline.${place}: starts at ${start} ms, outside the fault phase of ${complete.harmMs} ms`,
      );
    }
    const { nodes } = entry.fault;
    const label =
      typeof nodes !== 'object'
        ? undefined
        : 'sameAs' in nodes
          ? nodes.sameAs
          : 'nextTo' in nodes
            ? nodes.nextTo
            : undefined;
    if (label !== undefined && !labels.has(label)) {
      throw wrong(complete, `timeline.${place}: no earlier entry is labelled "${label}"`);
    }
    if (entry.label === undefined) return;
    if (labels.has(entry.label)) throw wrong(complete, `timeline.${place}: the label "${entry.label}" stands twice`);
    labels.add(entry.label);
  });
}

function checkNamedNodes(complete: Experiment, nodes: Topology['nodes']): void {
  for (const [place, { fault }] of complete.timeline.entries()) {
    if (typeof fault.nodes !== 'object' || !('names' in fault.nodes) || dependsOnTarget(fault.nodes)) continue;
    const unknown = fault.nodes.names.find((name) => !nodes.some((node) => node.name === name));
    if (unknown !== undefined)
      throw wrong(complete, `timeline.${place}: there is no ${unknown} among ${nodes.length} nodes`);
  }
}

/** A shape that these nodes cannot have is refused here, not once everything has been started. */
function checkLinks(complete: Experiment, { nodes, tolerance }: Topology): void {
  for (const [place, { fault }] of complete.timeline.entries()) {
    if (fault.cuts === undefined || dependsOnTarget(fault.nodes)) continue;
    try {
      fault.cuts({ nodes, tolerance }, likely(fault.nodes, nodes, tolerance));
    } catch (error) {
      // What else a fault throws is a defect of its own, and shows when it is used.
      if (error instanceof RangeError) throw wrong(complete, `timeline.${place}: ${error.message}`);
    }
  }
}

const endOf = (entry: TimelineEntry): number => {
  const { everyMs, times } = entry.repeats ?? { everyMs: 0, times: 0 };
  return startOf(entry) + everyMs * times + (entry.lastsMs ?? 1_000);
};

const wrong = ({ name }: Experiment, what: string): Misuse =>
  new Misuse(`experiment ${name}`, `Experiment "${name}" is not valid: ${what}.`);

function freeze(complete: Experiment): Experiment {
  return Object.freeze({
    ...complete,
    timeline: Object.freeze(complete.timeline.map((entry) => Object.freeze({ ...entry }))),
    checks: Object.freeze([...complete.checks]),
  });
}
