import { at, type Experiment, experiment, type FaultData, type NodeSelection, type Registry } from '@qflow/core';
import * as z from 'zod';
import type { Path } from './document.ts';
import { duration, millisecondsOf, offset } from './duration.ts';

/** Unless the target promises another bound. */
const RECOVERS_WITHIN_MS = 20_000;

/** A part of the registry: `NAME`, or `{ NAME: OPTIONS }`. */
function part(name: string, options: string) {
  const wanted = `must be a name, such as ${name}, or one name with its options, such as { ${name}: { ${options} } }`;
  const withOptions = z.record(z.string(), z.looseObject({})).refine((all) => Object.keys(all).length === 1, wanted);
  return z.union([z.string().min(1), withOptions], wanted);
}

const count = z.int().min(1).max(64);

const victimsSchema = z.union(
  [
    z.enum(['leader', 'follower', 'all']),
    count,
    z.array(z.string()).min(1),
    z.strictObject({ role: z.enum(['follower', 'any']), count }),
    z.strictObject({ service: z.string(), count: count.optional() }),
  ],
  'must be leader, follower, all, a number, names such as [n1, n2] or [db], { service: db }, or { role: follower, count: 2 }',
);

const entrySchema = z.strictObject({
  at: offset.optional().describe('From the start of the timeline. Default: 0s.'),
  fault: part('latency', 'delayMs: 200').describe('A built-in fault, one of "faults", or one of a plugin.'),
  nodes: victimsSchema.optional().describe('The victims. Default: 1, which the seed chooses.'),
  for: duration.optional().describe('Counts from the moment in which the fault is verified. Default: 5s.'),
});

/** An experiment in a configuration file. */
export const experimentSchema = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z][a-z0-9-]*\/[a-z][a-z0-9-]*$/, 'must be SUITE/NAME in lower case, such as cpu/hot-leader'),
  question: z.string().min(1).optional(),
  expectation: z.string().min(1).optional(),
  nodes: count.optional().describe('The size of the cluster, unless the target has its own. Default: 4.'),
  workload: part('register', 'keys: 3').optional().describe('Default: set if a check needs it, else register.'),
  timeline: z.array(entrySchema).min(1, 'must hold at least one fault').max(1_000),
  checks: z.array(part('completed-operations', 'atLeast: 50')).min(1, 'must hold at least one check'),
  allowsExits: z.boolean().optional().describe('A fault may make a node exit. The run then restarts it.'),
  beyondTolerance: z
    .strictObject({ nodes: count, why: z.string().min(1) })
    .optional()
    .describe('Allows faults on more nodes at once than the target tolerates.'),
});

export type WrittenExperiment = z.input<typeof experimentSchema>;

/** Runs `make`, and adds the place of `path` in the file to its error. */
export type Placed = <Value>(path: Path, make: () => Value) => Value;

/** Resolves the names in an experiment. @throws Misuse */
export function experimentFrom(written: WrittenExperiment, registry: Registry, placed: Placed): Experiment {
  const { name, nodes = 4, workload = workloadFor(written), allowsExits, beyondTolerance } = written;
  const timeline = written.timeline.map((entry, index) => {
    const [kind, options] = nameAndOptions(entry.fault);
    const data = { nodes: selectionOf(entry.nodes ?? 1), ...options, kind };
    const fault = placed(['timeline', index, 'fault'], () => registry.fault(data));
    return at(millisecondsOf(entry.at ?? 0), fault, { lastsMs: millisecondsOf(entry.for ?? '5s') });
  });
  const checks = written.checks.map((check, index) =>
    placed(['checks', index], () => registry.check(...nameAndOptions(check))),
  );
  const definition = {
    name,
    question: written.question ?? `Does the system survive ${namesOf(timeline.map(({ fault }) => fault))}?`,
    expectation: written.expectation ?? `The system recovers, and passes ${namesOf(checks)}.`,
    cluster: { nodes },
    workload: placed(['workload'], () => registry.workload(...nameAndOptions(workload))),
    timeline,
    recovery: { withinMs: RECOVERS_WITHIN_MS },
    checks,
    ...(allowsExits === true ? { allowsExits } : {}),
    ...(beyondTolerance === undefined ? {} : { beyondTolerance }),
  };
  return placed([], () => experiment(definition));
}

const workloadFor = ({ checks }: WrittenExperiment): string =>
  checks.some((check) => ['no-lost-elements', 'set-full'].includes(nameAndOptions(check)[0])) ? 'set' : 'register';

type Options = Omit<FaultData, 'kind'>;

export const nameAndOptions = (written: z.input<ReturnType<typeof part>>): [string, Options] =>
  typeof written === 'string' ? [written, {}] : (Object.entries(written)[0] as [string, Options]);

function selectionOf(victims: z.input<typeof victimsSchema>): NodeSelection {
  if (victims === 'follower') return { role: 'follower', count: 1 };
  if (typeof victims === 'number') return { role: 'any', count: victims };
  if (typeof victims === 'object' && 'service' in victims)
    return { role: 'any', service: victims.service, count: victims.count ?? 1 };
  return Array.isArray(victims) ? { names: victims } : victims;
}

const namesOf = (parts: readonly { readonly name: string }[]): string =>
  [...new Set(parts.map(({ name }) => name))].join(', ');
