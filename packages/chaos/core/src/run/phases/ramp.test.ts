import { linearizable } from '@qflow/checkers';
import { type Flaws, fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { type ExperimentDefinition, experiment } from '../../experiment/define.ts';
import { at } from '../../experiment/timeline.ts';
import { crash } from '../../faults/crash.ts';
import type { Fault } from '../../faults/fault.ts';
import { pause } from '../../faults/pause.ts';
import { wipe } from '../../faults/wipe.ts';
import { safetyRulesSchema } from '../../safety/rules.ts';
import { settingsSchema } from '../../settings/settings.ts';
import { register } from '../../workloads/register.ts';
import { memoryPlace } from '../place.ts';
import { ChaosTestRunner } from '../runner.ts';
import { ChaosTestSuite } from '../suite.ts';

const nodes = { role: 'any', count: 2 } as const;

/** Another node dies of the pause, and stays down. */
const cascade: Fault = {
  ...pause({ nodes: { names: ['n2'] } }),
  async inject(cluster, victims, healing) {
    await cluster.processes!.kill(cluster.nodes[6]!);
    return pause({ nodes }).inject(cluster, victims, healing);
  },
};

/** The state of the run when a signal is read. */
interface Moment {
  injected: number;
  verified: number;
  removed: number;
  sinceRemovalMs: number;
}

interface Setup {
  readonly errors?: (moment: Moment) => number;
  readonly forMs?: number;
  readonly spent?: number;
  readonly allowWrites?: boolean;
  readonly fault?: Fault;
  readonly changes?: Partial<ExperimentDefinition>;
  readonly flaws?: Flaws;
}

function optionsOf({
  errors = () => 0,
  forMs = 0,
  spent = 0,
  allowWrites = true,
  fault = pause({ nodes }),
  changes,
  flaws,
}: Setup) {
  const environment = fakeEnvironment(flaws);
  const { clock } = environment;
  const seen = { injected: 0, verified: 0, removed: 0, removedAtNs: 0, charged: [] as number[] };
  const definition = {
    question: 'Does it survive?',
    expectation: 'It does.',
    cluster: { nodes: 7 },
    workload: register({ ratePerSecond: 20 }),
    timeline: [at(0, fault, { lastsMs: 8_000 })],
    recovery: { withinMs: 5_000 },
    checks: [linearizable()],
    ...changes,
  };
  const options: ConstructorParameters<typeof ChaosTestSuite>[0] = {
    ...{ environment, names: [], seed: 7, runId: 'r1', version: '1', place: memoryPlace() },
    catalogue: ['nodes/first', 'nodes/second'].map((name) => experiment({ ...definition, name })),
    target: { ...fakeTarget, attached: { nodes: 7 }, labels: async () => ({ chaos: 'allowed' }) },
    settings: settingsSchema.parse({}),
    rules: safetyRulesSchema.parse({
      requiredLabels: { chaos: 'allowed' },
      stopConditions: [
        { stop: 'probe', probe: 'errors', above: 0, everyMs: 200, forMs },
        { stop: 'probe', probe: 'slow', above: 0, everyMs: 1 },
      ],
    }),
    probes: {
      errors: async () => errors({ ...seen, sinceRemovalMs: (clock.nowNs() - seen.removedAtNs) / 1e6 }),
      slow: () => clock.sleep(300).then(() => 0),
    },
    production: {
      allowWrites,
      rampPauseMs: 3_000,
      budget: {
        limit: 60,
        spent: () => spent,
        open: () => ({ record: () => undefined, close: (seconds) => seen.charged.push(seconds) }),
      },
    },
    reporters: [
      {
        name: 'faults',
        onProgress(progress) {
          if (progress.kind !== 'fault') return;
          if (progress.stage === 'injected') seen.injected += 1;
          if (progress.stage === 'proved') seen.verified += 1;
          if (progress.stage === 'healed')
            Object.assign(seen, { removed: seen.removed + 1, removedAtNs: clock.nowNs() });
        },
      },
    ],
  };
  return { options, seen };
}

async function run(setup: Setup) {
  const { options, seen } = optionsOf(setup);
  const [first, second] = (await new ChaosTestSuite(options).run()).nodeFailure.details;
  return { first: first!, second: second!, ...seen };
}

test('a fault begins on one instance, mildly and briefly, and grows while the signals hold', async () => {
  const graded: Fault = {
    ...pause({ nodes }),
    atIntensity: (intensity) => ({ ...graded, data: { ...graded.data, intensity } }),
  };
  const { first, second, charged } = await run({ fault: graded });

  expect(first.faults.map(({ nodes: victims }) => victims.length)).toEqual([1, 1, 2]);
  expect(first.faults.map(({ asked }) => asked)).toMatchObject([
    { lastsMs: 1_000, fault: { intensity: 0 } },
    { lastsMs: 4_000, fault: { intensity: 0.25 } },
    { lastsMs: 8_000, fault: { intensity: 0.5 } },
  ]);
  expect([first.verdict, second.verdict, charged]).toEqual(['pass', 'pass', [0, 0]]);
});

test.each([1, 2, 3])(
  'a breach in step %d removes the fault without waiting for another probe, and ends the run',
  async (step) => {
    const found = await run({ errors: ({ verified, removed }) => Number(verified === step && removed < step) });

    expect(found).toMatchObject({ injected: step, removed: step, charged: [1], first: { verdict: 'aborted' } });
    expect(found.first.abort?.harmRemovedMs).toBeLessThan(20);
    expect(found.second.reason).toContain('not started');
  },
);

test.each([1, 3])(
  'a signal that lags behind step %d still ends the run, and is charged until it holds again',
  async (step) => {
    const found = await run({
      errors: ({ removed, sinceRemovalMs }) =>
        Number(removed === step && sinceRemovalMs > 3_000 && sinceRemovalMs < 8_000),
    });

    expect(found).toMatchObject({ injected: step, first: { verdict: 'aborted' } });
    expect(found.charged[0]).toBeOneOf([5, 6]);
  },
);

test.each<[string, Setup, number, string]>([
  ['a signal is out of bounds at the start', { errors: () => 1, forMs: 9_000 }, 0, 'no steady state'],
  ['a signal has no data at the start', { errors: () => Number.NaN }, 0, 'no steady state'],
  [
    'data ends, whatever forMs allows',
    { errors: ({ injected }) => (injected ? Number.NaN : 0), forMs: 60_000 },
    1,
    'no number',
  ],
  ['earlier runs spent the budget', { spent: 60 }, 0, 'budget of 60'],
  [
    'tolerated breaches spend the budget',
    { spent: 57, forMs: 60_000, errors: ({ injected, removed }) => injected - removed },
    2,
    'budget of 60',
  ],
  ['a step had no effect', { fault: crash({ nodes }), flaws: { killDoesNothing: true } }, 1, 'could not verify'],
  ['a step lost writes', { fault: crash({ nodes }), flaws: { losesWrites: true } }, 1, 'linearizable'],
  ['the system does not recover', { fault: cascade }, 1, 'n7 does not answer'],
  [
    'a workload hides its writes',
    { allowWrites: false, changes: { workload: { ...register(), isReadOnly: true } } },
    0,
    '"write" was not sent',
  ],
])('no further fault is injected when %s', async (_, setup, injected, reason) => {
  expect(await run(setup)).toMatchObject({ injected, first: { reason: expect.stringContaining(reason) } });
});

test.each<[Setup, string]>([
  [{ fault: wipe({ nodes }) }, 'data'],
  [{ fault: { ...pause({ nodes }), safe: false } }, 'not declared "safe: true"'],
  [{ fault: { ...pause({ nodes }), rolls: true } }, 'cannot begin on one instance'],
  [{ fault: pause({ nodes: 'all' }), changes: { beyondTolerance: { nodes: 7, why: 'an outage' } } }, '7 nodes at once'],
  [{ allowWrites: false }, 'safety.allowWrites'],
])('a runner refuses in production even when it is called directly: %#', async (setup, reason) => {
  const { options } = optionsOf(setup);
  const { detail } = await new ChaosTestRunner(options).run(
    options.catalogue[0]!,
    await options.place.open('nodes/first'),
  );

  expect(detail).toMatchObject({ verdict: 'not-runnable', reason: expect.stringContaining(reason) });
});
