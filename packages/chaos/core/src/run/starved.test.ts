import { linearizable, noLostWrites } from '@qflow/checkers';
import { type Flaws, fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { Environment } from '../cluster/environment.ts';
import { NodeDidNotStart } from '../cluster/starting.ts';
import { experiment } from '../experiment/define.ts';
import { at, seconds } from '../experiment/timeline.ts';
import { crash } from '../faults/crash.ts';
import type { Progress } from '../result/reporter.ts';
import { resultSchema } from '../result/result.ts';
import { defaultSafetyRules } from '../safety/rules.ts';
import { settingsSchema } from '../settings/settings.ts';
import { register } from '../workloads/register.ts';
import { Interrupted } from './interrupted.ts';
import { memoryPlace, type RunPlace } from './place.ts';
import { repeatsOf } from './starved.ts';
import { ChaosTestSuite, type SuiteOptions } from './suite.ts';

const leaderFailure = experiment({
  name: 'nodes/leader-failure',
  question: 'Does a leader take acknowledged writes with it when it crashes?',
  expectation: 'Every acknowledged write is still there.',
  cluster: { nodes: 4 },
  workload: register({ ratePerSecond: 50 }),
  timeline: [at(seconds(1), crash({ nodes: 'leader' }), { lastsMs: seconds(1) })],
  harmMs: seconds(3),
  recovery: { withinMs: seconds(5) },
  checks: [linearizable(), noLostWrites()],
});

const sound: Flaws = {};
const starved: Flaws = { starvedMs: 2_000, neverCatchesUp: true };

/** A real machine whose deployments have these flaws, one after the other. */
function machine(flaws: readonly Flaws[]): Environment {
  const left = [...flaws];
  return {
    ...fakeEnvironment(),
    name: 'processes',
    deploy: (request) => fakeEnvironment(left.shift()).deploy(request),
  };
}

const placeIn = (root: string): RunPlace => ({
  ...memoryPlace(),
  open: async (folder) => ({
    ...(await memoryPlace().open(folder)),
    close: async () => ({ history: `${root}/${folder}` }),
  }),
});

const optionsOf = (real: readonly Flaws[], simulated = sound): SuiteOptions => ({
  catalogue: [leaderFailure],
  names: [],
  environment: machine(real),
  whenStarved: { simulation: { environment: fakeEnvironment(simulated), place: placeIn('virtual') } },
  target: fakeTarget,
  settings: settingsSchema.parse({}),
  seed: 7,
  runId: 'r1',
  version: '0.1.0',
  place: placeIn('real'),
  reporters: [],
});

async function run(options: SuiteOptions) {
  const results = resultSchema.parse(await new ChaosTestSuite(options).run());
  const detail = results.nodeFailure.details[0]!;
  const attempts = detail.attempts?.map((one) => `${one.environment} ${one.ratePerSecond} ${one.verdict}`);
  return { results, detail, attempts };
}

test('a starved experiment runs again with half its rate, and that attempt gives the verdict', async () => {
  const { results, detail, attempts } = await run(optionsOf([starved, sound]));

  expect(attempts).toEqual(['processes 50 inconclusive', 'processes 25 pass']);
  expect(detail).toMatchObject({ verdict: 'pass', settings: { loadShare: 0.5 } });
  expect(results).toMatchObject({ exitCode: 0, summary: { availability: expect.any(Number) } });
});

test('after a second starved attempt it runs in simulation, and the files of all attempts stay', async () => {
  const told: Progress[] = [];
  const reporters = [{ name: 'progress', onProgress: (progress: Progress) => void told.push(progress) }];

  const { results, detail, attempts } = await run({ ...optionsOf([starved, starved]), reporters });

  expect(attempts).toEqual(['processes 50 inconclusive', 'processes 25 inconclusive', 'simulation 50 pass']);
  expect(told.filter(({ kind }) => kind === 'repeat')).toMatchObject([
    { next: { environment: 'processes', ratePerSecond: 25 } },
    { next: { environment: 'simulation' } },
  ]);
  expect(detail.artefacts).toEqual({
    'attempt1.history': 'real/nodes/leader-failure',
    'attempt2.history': 'real/nodes/leader-failure/lower-rate',
    history: 'virtual/nodes/leader-failure/simulation',
  });
  expect(detail.replay).toContain('--env simulation');
  expect(results).toMatchObject({ exitCode: 0, run: { environment: 'processes', host: { starvedMs: 2_000 } } });
});

test('the virtual times of a simulated attempt enter no metric', async () => {
  const { results, detail } = await run(optionsOf([starved, starved]));

  expect(detail.metrics).toEqual({});
  expect(results.summary).toMatchObject({
    availability: null,
    mttr: null,
    metrics: { availability: { n: 0 }, mttr: { n: 0 } },
  });
});

test('a host that keeps a cluster from its steady state is a cause too', async () => {
  const { attempts } = await run(optionsOf([{ starvedMs: 2_000, deadNode: 'n3' }, sound]));

  expect(attempts).toEqual(['processes 50 inconclusive', 'processes 25 pass']);
});

test.for<[string | null, string[] | undefined]>([
  ['900 ms without running', ['processes 50 inconclusive', 'processes 25 inconclusive', 'simulation 50 pass']],
  [null, undefined],
])('a late start is repeated only if the host was starved: %s', async ([starvation, expected]) => {
  const late = Object.assign(new NodeDidNotStart({ name: 'n1', index: 0 }, 'it is late', 'late'), { starvation });
  const environment = { ...machine([]), deploy: () => Promise.reject(late) };

  const { attempts } = await run({ ...optionsOf([]), environment });

  expect(attempts).toEqual(expected);
});

test.for<[string, Flaws, string]>([
  ['a pass on a starved host', { starvedMs: 2_000 }, 'pass'],
  ['a missed bound on an idle host', { neverCatchesUp: true }, 'fail'],
  ['a lost write on a starved host', { ...starved, losesWrites: true }, 'fail'],
  ['an unverified fault on a starved host', { starvedMs: 2_000, killDoesNothing: true }, 'inconclusive'],
  ['a node that never serves on an idle host', { deadNode: 'n3' }, 'inconclusive'],
])('%s is not repeated', async ([, flaws, verdict]) => {
  const { detail, attempts } = await run(optionsOf([flaws]));

  expect(detail.verdict).toBe(verdict);
  expect(attempts).toBeUndefined();
});

test('a stop for safety is repeated where the host has not run the tool', async () => {
  const { attempts } = await run(optionsOf([{ starvedMs: 20_000 }, sound]));

  expect(attempts).toEqual(['processes 50 aborted', 'processes 25 pass']);
});

test('a failure of a repeat stands, at the lower rate and in simulation', async () => {
  const real = await run(optionsOf([starved, { losesWrites: true }]));
  const simulated = await run(optionsOf([starved, starved], { losesWrites: true }));

  expect(real.attempts).toEqual(['processes 50 inconclusive', 'processes 25 fail']);
  expect(simulated.attempts?.at(-1)).toBe('simulation 50 fail');
  expect([real.results.exitCode, simulated.results.exitCode]).toEqual([1, 1]);
});

test('an accepted failure is not repeated away', async () => {
  const accept = [
    { check: 'linearizable', why: 'known' },
    { check: 'no-lost-writes', why: 'known' },
  ];
  const rules = { ...defaultSafetyRules, accept };

  const { detail, attempts } = await run({ ...optionsOf([{ ...starved, losesWrites: true }]), rules });

  expect(detail).toMatchObject({ verdict: 'inconclusive', isHostStarved: true, accepted: expect.any(Array) });
  expect(attempts).toBeUndefined();
});

test('without a simulation, a second starved attempt stays inconclusive', async () => {
  const { results, detail, attempts } = await run({ ...optionsOf([starved, starved]), whenStarved: {} });

  expect(attempts).toEqual(['processes 50 inconclusive', 'processes 25 inconclusive']);
  expect([detail.isHostStarved, results.exitCode]).toEqual([true, 3]);
});

test('an interruption ends the repeats', async () => {
  const user = new AbortController();
  const onProgress = ({ kind }: Progress) => void (kind === 'repeat' && user.abort(new Interrupted('SIGINT')));
  const reporters = [{ name: 'user', onProgress }];

  const { results, attempts } = await run({ ...optionsOf([starved, starved]), reporters, signal: user.signal });

  expect(attempts).toEqual(['processes 50 inconclusive', 'processes 25 aborted']);
  expect(results.exitCode).toBe(130);
});

const withoutCrashes = { environment: { ...fakeEnvironment(), offers: [] }, place: memoryPlace() };

test.for<[string, Partial<SuiteOptions>, string[]]>([
  ['a system that runs already', { target: { ...fakeTarget, attached: { nodes: 4 } } }, []],
  ['a run in production', { production: {} as SuiteOptions['production'] }, []],
  ['a rate that the user has stated', { target: { ...fakeTarget, ratePerSecond: 50 } }, ['simulation']],
  ['a fault that the simulation lacks', { whenStarved: { simulation: withoutCrashes } }, ['lower-rate']],
])('%s limits the repeats', async ([, changes, expected]) => {
  const repeats = await repeatsOf(leaderFailure, { ...optionsOf([]), ...changes });

  expect(repeats.map(({ name }) => name)).toEqual(expected);
});
