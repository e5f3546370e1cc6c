import { completedOperations, inconclusive, pass } from '@qflow/checkers';
import { fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { Environment } from '../cluster/environment.ts';
import type { Terms } from '../cluster/promises.ts';
import { experiment } from '../experiment/define.ts';
import { at } from '../experiment/timeline.ts';
import { crash } from '../faults/crash.ts';
import { settingsSchema } from '../settings/settings.ts';
import { register } from '../workloads/register.ts';
import type { Workload } from '../workloads/workload.ts';
import type { WorkloadRun } from '../workloads/workload-run.ts';
import { untilAtRest } from './phases/rest.ts';
import { memoryPlace } from './place.ts';
import { ChaosTestSuite } from './suite.ts';

/** One server that takes `serviceMs` for one request at a time, and refuses more than `queue` waiting ones. */
function slowServer(serviceMs: number, queue: number, isSimulated: boolean): Environment {
  const fake = fakeEnvironment();
  return {
    ...fake,
    async deploy(request) {
      const { fingerprint, ...cluster } = await fake.deploy(request);
      let freeAtMs = 0;
      async function apply() {
        const nowMs = fake.clock.nowNs() / 1e6;
        if (freeAtMs - nowMs > queue * serviceMs) return { type: 'fail', error: '503' } as const;
        freeAtMs = Math.max(freeAtMs, nowMs) + serviceMs;
        await fake.clock.sleep(freeAtMs - nowMs);
        return { type: 'ok', value: null } as const;
      }
      return {
        ...cluster,
        ...(isSimulated ? { fingerprint: () => 'same' } : {}),
        client: () => ({ apply, close: () => undefined }),
      };
    },
  };
}

async function run({
  queue = 2,
  terms = {} as Terms,
  isRateStated = false,
  isSimulated = false,
  serviceMs = 60,
  settle = undefined as Workload['settle'],
  checks = [completedOperations({ atLeast: 1 })],
}) {
  const lowerings: object[] = [];
  const { nodeFailure } = await new ChaosTestSuite({
    catalogue: ['first', 'second', 'third'].map((name) =>
      experiment({
        name: `nodes/${name}`,
        question: 'Does the system survive a crash?',
        expectation: 'It does.',
        cluster: { nodes: 4 },
        workload: { ...register({ ratePerSecond: 40 }), timeoutMs: 20_000, isRateStated, ...(settle && { settle }) },
        baselineMs: 3_000,
        timeline: [at(0, crash({ nodes: { names: ['n4'] } }), { lastsMs: 500 })],
        recovery: { withinMs: 5_000 },
        checks,
      }),
    ),
    names: [],
    environment: slowServer(serviceMs, queue, isSimulated),
    target: { ...fakeTarget, ...terms },
    settings: settingsSchema.parse({}),
    seed: 7,
    runId: 'r1',
    version: '0.1.0',
    place: memoryPlace(),
    reporters: [],
    onLoadLowered: (lowering) => lowerings.push(lowering),
  }).run();
  return { lowerings, details: nodeFailure.details };
}

test('a baseline that is not served halves the load, until an experiment gets its verdict', async () => {
  const { lowerings, details } = await run({});

  expect(lowerings).toEqual([
    { id: 'nodes/first', cause: 'unserved', ratePerSecond: 40, loweredTo: 20 },
    { id: 'nodes/second', cause: 'unserved', ratePerSecond: 20, loweredTo: 10 },
  ]);
  expect(details.map(({ verdict }) => verdict)).toEqual(['inconclusive', 'inconclusive', 'pass']);
  expect(details.map(({ settings }) => settings.loadShare)).toEqual([undefined, 0.5, 0.25]);
});

test('a queue that grows in the baseline halves the load too', async () => {
  const { lowerings } = await run({ queue: Number.POSITIVE_INFINITY, serviceMs: 40 });

  expect(lowerings).toEqual([{ id: 'nodes/first', cause: 'queueing', ratePerSecond: 40, loweredTo: 20 }]);
});

test.each([
  ['inconclusive', [{ id: 'nodes/first', cause: 'backlog', ratePerSecond: 40, loweredTo: 20 }]],
  ['pass', []],
] as const)('a backlog halves the load only if it costs the verdict: %s', async (verdict, expected) => {
  const check = () => (verdict === 'pass' ? pass() : inconclusive('late'));
  async function settle(workloadRun: WorkloadRun): Promise<void> {
    let open = workloadRun.ratePerSecond === 40 ? 2 : 1;
    await untilAtRest(workloadRun, 0, async () => ({ open: --open, states: [] }));
  }

  const { lowerings } = await run({ serviceMs: 1, settle, checks: [{ name: 'kept', check }] });

  expect(lowerings).toEqual(expected);
});

test.each([
  ['the rate of the target', { terms: { ratePerSecond: 40 } }],
  ['the stated rate of a workload', { isRateStated: true }],
  ['the rate of a simulated run', { isSimulated: true }],
])('%s stays as it is', async (_, setup) => {
  const { lowerings, details } = await run(setup);

  expect(lowerings).toEqual([]);
  expect(details.map(({ verdict }) => verdict)).toEqual(['inconclusive', 'inconclusive', 'inconclusive']);
});
