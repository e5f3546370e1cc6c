import type { Checker } from '@qflow/checkers';
import {
  at,
  type Experiment,
  type Fault,
  type FaultData,
  Misuse,
  type NodeSelection,
  type Registry,
  type TimelineEntry,
  unsizedExperiment,
  type Workload,
} from '@qflow/core';
import * as z from 'zod';
import type { ConfigurationFile, Path } from './document.ts';
import { duration, millisecondsOf, offset } from './duration.ts';

/** Unless the target promises another bound. */
export const RECOVERS_WITHIN_MS = 20_000;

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

export type Victims = z.input<typeof victimsSchema>;

const triggerSchema = z.strictObject({
  log: z.string().min(1).max(500).describe('Text in a line of standard output or error. * stands for any text.'),
  within: duration
    .refine((time) => !(millisecondsOf(time) > 60_000), 'must be at most 60s; a later "at" begins the wait later')
    .optional()
    .describe('The longest wait. Default: 10s.'),
  otherwise: z.enum(['inconclusive', 'inject']).optional().describe('Without the line. Default: inconclusive.'),
});

const entrySchema = z.strictObject({
  at: offset.optional().describe('From the start of the timeline. Default: 0s.'),
  when: triggerSchema.optional().describe('From "at" on, the fault waits until a node logs this line.'),
  fault: part('latency', 'delayMs: 200').describe('A built-in fault, one of "faults", or one of a plugin.'),
  nodes: victimsSchema.optional().describe('The victims. Default: 1, which the seed chooses.'),
  for: duration.optional().describe('Counts from the moment in which the fault is verified. Default: 5s.'),
  quiet: z.boolean().optional().describe('Clients send nothing from before this fault until it is removed.'),
  whenReady: z.boolean().optional().describe('Waits until earlier faults are over and every node reports ready.'),
});

export type WrittenEntry = z.input<typeof entrySchema>;

const fieldsSchema = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z][a-z0-9-]*\/[a-z][a-z0-9-]*$/, 'must be SUITE/NAME in lower case, such as cpu/hot-leader'),
  extends: z.string().optional().describe('An experiment that gives its workload, and its checks of safety.'),
  question: z.string().min(1).optional(),
  expectation: z.string().min(1).optional(),
  nodes: count.optional().describe('The size of the cluster, unless the target has its own. Default: 4.'),
  workload: part('register', 'keys: 3').optional().describe('Default: set if a check needs it, else register.'),
  timeline: z.array(entrySchema).max(1_000).optional(),
  configuration: z.looseObject({}).optional().describe('A generated scenario, as a search saves it.'),
  checks: z.array(part('completed-operations', 'atLeast: 50')).min(1, 'must hold at least one check').optional(),
  allowsExits: z.boolean().optional().describe('A fault may make a node exit. The run then restarts it.'),
  beyondTolerance: z
    .strictObject({ nodes: count, why: z.string().min(1) })
    .optional()
    .describe('Allows faults on more nodes at once than the target tolerates.'),
});

/** An experiment in a configuration file, or in a file of its own. */
export const experimentSchema = fieldsSchema.superRefine((written, context) => {
  const refuse = (key: string, message: string): void => context.addIssue({ code: 'custom', path: [key], message });
  const isAlone = written.extends === undefined;
  if (written.configuration !== undefined) {
    if (isAlone || Object.keys(written).length > 3) refuse('configuration', 'goes with "name" and "extends" alone');
  } else if (written.timeline === undefined || (isAlone && written.timeline.length === 0)) {
    refuse('timeline', 'must hold at least one fault');
  } else if (isAlone && written.checks === undefined) refuse('checks', 'must be a list, and is not there');
});

export type WrittenExperiment = z.input<typeof experimentSchema>;

/** Runs `make`, and adds the place of `path` in the file to its error. */
export type Placed = <Value>(path: Path, make: () => Value) => Value;

export const placedIn =
  (placeOf: ConfigurationFile['placeOf'], outer: Path = []): Placed =>
  (inner, make) => {
    try {
      return make();
    } catch (thrown) {
      if (!(thrown instanceof Misuse)) throw thrown;
      const path = [...outer, ...inner];
      throw new Misuse(thrown.where, [placeOf(path), path.join('.'), thrown.message].filter(Boolean).join(': '));
    }
  };

/** Resolves the names in an experiment. The target is not known yet, so `sizedFor` has to follow. @throws Misuse */
export function experimentFrom(written: WrittenExperiment, registry: Registry, placed: Placed): Experiment {
  const { name, nodes = 4, workload = workloadFor(written), allowsExits, beyondTolerance } = written;
  const timeline = timelineFrom(written, (data) => registry.fault(data), placed);
  const checks = checksFrom(written, registry, placed);
  const definition = {
    name,
    ...wordingOf(written, timeline, checks),
    cluster: { nodes },
    workload: placed(['workload'], () => workloadFrom(workload, registry)),
    timeline,
    recovery: { withinMs: RECOVERS_WITHIN_MS },
    checks,
    ...(allowsExits === true ? { allowsExits } : {}),
    ...(beyondTolerance === undefined ? {} : { beyondTolerance }),
  };
  return placed([], () => unsizedExperiment(definition));
}

export function workloadFrom(written: NonNullable<WrittenExperiment['workload']>, registry: Registry): Workload {
  const [name, options] = nameAndOptions(written);
  const workload = registry.workload(name, options);
  return Object.hasOwn(options ?? {}, 'ratePerSecond') ? { ...workload, isRateStated: true } : workload;
}

export const timelineFrom = (
  { timeline = [] }: WrittenExperiment,
  faultOf: (data: FaultData) => Fault,
  placed: Placed,
): readonly TimelineEntry[] =>
  timeline.map(({ when, quiet, whenReady, ...entry }, index) => {
    const [kind, options] = nameAndOptions(entry.fault);
    const data = { nodes: selectionOf(entry.nodes ?? 1), ...options, kind };
    const fault = placed(['timeline', index, 'fault'], () => faultOf(data));
    const onLog = when && {
      pattern: when.log,
      withinMs: millisecondsOf(when.within ?? '10s'),
      injectsAnyway: when.otherwise === 'inject',
    };
    return at(millisecondsOf(entry.at ?? 0), fault, {
      lastsMs: millisecondsOf(entry.for ?? '5s'),
      ...(onLog && { onLog }),
      ...(quiet && { quiet }),
      ...(whenReady && { whenReady }),
    });
  });

export const checksFrom = ({ checks = [] }: WrittenExperiment, registry: Registry, placed: Placed): Checker[] =>
  checks.map((check, index) => placed(['checks', index], () => registry.check(...nameAndOptions(check))));

export const wordingOf = (
  written: WrittenExperiment,
  timeline: readonly TimelineEntry[],
  checks: readonly Checker[],
) => ({
  question: written.question ?? `Does the system survive ${namesOf(timeline.map(({ fault }) => fault)) || 'its load'}?`,
  expectation: written.expectation ?? `The system recovers, and passes ${namesOf(checks)}.`,
});

const workloadOfCheck = new Map(
  Object.entries({
    'no-lost-elements': 'set',
    'set-full': 'set',
    'list-append': 'list-append',
    'all-or-nothing': 'list-append',
    'rw-register': 'rw-register',
    'long-fork': 'long-fork',
    bank: 'transfers',
    fencing: 'leases',
    'mutual-exclusion': 'leases',
    'total-queue': 'message-queue',
    'counter-bounds': 'increments',
    'unique-identifiers': 'unique-ids',
  }),
);

const workloadFor = ({ checks = [] }: WrittenExperiment): string =>
  checks.flatMap((check) => workloadOfCheck.get(nameAndOptions(check)[0]) ?? [])[0] ?? 'register';

type Options = Omit<FaultData, 'kind'>;

export const nameAndOptions = (written: z.input<ReturnType<typeof part>>): [string, Options] =>
  typeof written === 'string' ? [written, {}] : (Object.entries(written)[0] as [string, Options]);

function selectionOf(victims: Victims): NodeSelection {
  if (victims === 'follower') return { role: 'follower', count: 1 };
  if (typeof victims === 'number') return { role: 'any', count: victims };
  if (typeof victims === 'object' && 'service' in victims)
    return { role: 'any', service: victims.service, count: victims.count ?? 1 };
  return Array.isArray(victims) ? { names: victims } : victims;
}

const namesOf = (parts: readonly { readonly name: string }[]): string =>
  [...new Set(parts.map(({ name }) => name))].join(', ');
