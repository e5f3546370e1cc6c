import { linearizable, noLostElements, noLostWrites } from '@qflow/checkers';
import {
  at,
  corruptFiles,
  crashPoints,
  defaultStopConditions,
  diskError,
  type Experiment,
  experiment,
  type Fault,
  fullDisk,
  type NodeSelection,
  powerFailure,
  register,
  type Service,
  seconds,
  set,
  type Target,
} from '@qflow/core';
import { loads } from '@qflow/suites';
import { noAlteredElements, syncsItsData } from './checks.ts';

type Subject = Pick<Target, 'name' | 'workloads' | 'size' | 'services' | 'promises'>;

interface Question {
  readonly name: string;
  readonly question: string;
  readonly expectation?: string;
  /** Injected one after the other. */
  faults(victims: { readonly one: NodeSelection; readonly all: NodeSelection }): readonly Fault[];
  readonly needsSyncs?: true;
  readonly hitsOne?: true;
}

/** A value of `namingFor`, or of an application's item. The bit flips behind the prefix by which clients recognise it. */
export const WRITTEN_VALUE = String.raw`(?<=-[0-9a-f]{4}\.)[a-z]\d+|qc[0-9a-f]{12}(?=(v)[12])`;

// Most faults hit all replicas, since a sound one would hide the loss on another.
const questions: readonly Question[] = [
  {
    name: 'power-failure',
    question: 'keep every acknowledged write when the power fails',
    needsSyncs: true,
    faults: ({ one, all }) => [
      powerFailure({ nodes: one }),
      // Between two writes, where the last acknowledged one is the least safe.
      powerFailure({ nodes: all, on: 'write' }),
      powerFailure({ nodes: all, keep: 'random' }),
    ],
  },
  {
    name: 'crash-points',
    question: 'recover from a power failure at each step of a write',
    needsSyncs: true,
    faults: ({ all }) => [crashPoints({ nodes: all })],
  },
  {
    name: 'full-disk',
    question: 'keep the writes that it acknowledges during and after a full disk',
    faults: ({ all }) => [fullDisk({ nodes: all, reboot: true })],
  },
  {
    name: 'failed-sync',
    question: 'keep every acknowledged write when an fsync fails',
    faults: ({ all }) => [diskError({ nodes: all, reboot: 'at-once' }), diskError({ nodes: all, nth: 2 })],
  },
  {
    name: 'corruption',
    question: 'notice a flipped bit in its data',
    expectation: 'It repairs the data, or refuses to start or to serve. It returns no wrong value, and omits none.',
    hitsOne: true,
    faults: ({ one }) => [corruptFiles({ nodes: one, match: WRITTEN_VALUE })],
  },
];

/** Adds the suite `storage`. A registered experiment keeps its name. */
export const withStorageSuite = (experiments: readonly Experiment[], target: Subject): readonly Experiment[] => [
  ...experiments,
  ...storageSuite(target).filter(({ name }) => !experiments.some((other) => other.name === name)),
];

/** A target with services gets each experiment once for each service that has `{data}`. */
function storageSuite(target: Subject): readonly Experiment[] {
  const stores = target.services?.filter(({ external, hasData }) => external !== true && hasData !== false) ?? [];
  return (stores.length > 0 ? stores : [undefined]).flatMap((service) =>
    questions.map((question) => experimentOf(question, target, service, stores.length > 1)),
  );
}

function experimentOf(asked: Question, target: Subject, service: Service | undefined, isSuffixed: boolean): Experiment {
  const nodes = target.services?.flatMap((one) => one.nodes).length ?? target.size ?? 4;
  const faults = asked.faults(
    service === undefined
      ? { one: { role: 'any', count: 1 }, all: 'all' }
      : { one: { role: 'any', count: 1, service: service.name }, all: { names: service.nodes } },
  );
  const { workload, checks } = loadFor(target);
  const isTolerated = asked.hitsOne && service?.tolerance !== 0;
  return experiment({
    name: `storage/${asked.name}${isSuffixed ? `-${service?.name}` : ''}`,
    question: `Does ${service?.name ?? 'the system'} ${asked.question}?`,
    expectation: asked.expectation ?? 'It starts again without repair, and has every acknowledged write.',
    onlyIfNamed: true,
    // A definition has at most 64 nodes; it is fitted to a larger target later.
    cluster: { nodes: Math.min(nodes, 64) },
    ...(isTolerated
      ? {}
      : {
          beyondTolerance: { nodes: service?.nodes.length ?? nodes, why: 'the data after the outage is the question' },
        }),
    workload,
    harmMs: seconds(faults.length + 0.5),
    timeline: faults.map((fault, turn) => at(seconds(0.5 + turn), fault, { lastsMs: 100 })),
    // For its side effect: each fault waits until the one before is over.
    ...(faults.length > 1 ? { order: 'drawn' } : {}),
    // These faults last as long as the restarts that they need, and bound themselves.
    stopConditions: defaultStopConditions.filter(({ stop }) => stop.startsWith('host-')),
    recovery: { withinMs: seconds(20) },
    checks: asked.needsSyncs ? [...checks, syncsItsData()] : checks,
  });
}

/** A set shows every loss. With registers, many keys make it unlikely that a later write covers one up. */
export function loadFor(target: Subject): Pick<Experiment, 'workload' | 'checks'> {
  const elements = { workload: set({ ratePerSecond: 50 }), checks: [noAlteredElements(), noLostElements()] };
  if (target.workloads.includes('set')) return elements;
  if (!target.workloads.includes('register')) return loads.loadsOf(target)[0] ?? elements;
  return {
    workload: register({ keys: 50, ratePerSecond: 40 }),
    checks: [noLostWrites(), linearizable({ budget: { steps: 10e6 } })],
  };
}
