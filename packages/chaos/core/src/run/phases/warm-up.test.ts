import { completedOperations } from '@qflow/checkers';
import { fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { Environment } from '../../cluster/environment.ts';
import { experiment } from '../../experiment/define.ts';
import { at } from '../../experiment/timeline.ts';
import { crash } from '../../faults/crash.ts';
import { settingsSchema } from '../../settings/settings.ts';
import { register } from '../../workloads/register.ts';
import type { Workload } from '../../workloads/workload.ts';
import { memoryPlace } from '../place.ts';
import { ChaosTestSuite } from '../suite.ts';

/** One server that takes 150 ms for each of its first requests and 5 ms for later ones. It refuses what would wait for 2 s. */
function coldServer(slowRequests: number, isSimulated: boolean): Environment {
  const fake = fakeEnvironment();
  return {
    ...fake,
    async deploy(request) {
      // The clock of a real run has been going since its first experiment.
      await fake.clock.sleep(60_000);
      const { fingerprint, ...cluster } = await fake.deploy(request);
      let [freeAtMs, served] = [0, 0];
      async function apply() {
        const nowMs = fake.clock.nowNs() / 1e6;
        if (freeAtMs - nowMs > 2_000) return { type: 'fail', error: 'too-few-copies' } as const;
        freeAtMs = Math.max(freeAtMs, nowMs) + (served++ < slowRequests ? 150 : 5);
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

async function run(own: Pick<Workload, 'warmUp'>, { slowRequests = 50, isSimulated = false } = {}) {
  const { nodeFailure } = await new ChaosTestSuite({
    catalogue: [
      experiment({
        name: 'nodes/cold',
        question: 'Does the system survive a crash?',
        expectation: 'It does.',
        cluster: { nodes: 4 },
        workload: { ...register({ ratePerSecond: 20, timeoutMs: 4_000 }), ...own },
        baselineMs: 4_000,
        timeline: [at(0, crash({ nodes: { names: ['n4'] } }), { lastsMs: 500 })],
        recovery: { withinMs: 5_000 },
        checks: [completedOperations({ atLeast: 1 })],
      }),
    ],
    names: [],
    environment: coldServer(slowRequests, isSimulated),
    target: fakeTarget,
    settings: settingsSchema.parse({}),
    seed: 7,
    runId: 'r1',
    version: '0.1.0',
    place: memoryPlace(),
    reporters: [],
  }).run();
  const { verdict, reason, phases } = nodeFailure.details[0]!;
  const startOf = (name: string): number => phases.find(({ phase }) => phase === name)!.startedAtMs;
  return { verdict, reason, baselineAtMs: startOf('baseline') - startOf('steady-state') };
}

const notSteady = { verdict: 'inconclusive', reason: expect.stringContaining('too-few-copies') };

test('a server that is slow at first refuses an open loop, and serves the same load after a warm-up', async () => {
  expect(await run({})).toMatchObject(notSteady);
  expect(await run({ warmUp: {} })).toMatchObject({ verdict: 'pass' });
});

test('a server that stays too slow still gives no verdict', async () => {
  expect(await run({ warmUp: {} }, { slowRequests: Number.POSITIVE_INFINITY })).toMatchObject(notSteady);
});

test('the warm-up is short on a fast server, and waits up to its bound for work that goes on after the response', async () => {
  const fast = { slowRequests: 0 };

  expect((await run({ warmUp: {} }, fast)).baselineAtMs).toBeLessThan(2_000);
  const stuck = await run({ warmUp: { unfinishedSinceNs: () => [0] } }, fast);
  expect(stuck.verdict).toBe('pass');
  expect(Math.floor(stuck.baselineAtMs / 1_000)).toBe(20);
});

test('a simulated run has no warm-up', async () => {
  expect(await run({ warmUp: {} }, { isSimulated: true })).toEqual(await run({}, { isSimulated: true }));
});
