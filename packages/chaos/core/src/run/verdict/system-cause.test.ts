import { noLostWrites } from '@qflow/checkers';
import { type Flaws, fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { Outcome } from '../../cluster/client.ts';
import type { Environment } from '../../cluster/environment.ts';
import { experiment } from '../../experiment/define.ts';
import { at } from '../../experiment/timeline.ts';
import { crash } from '../../faults/crash.ts';
import { settingsSchema } from '../../settings/settings.ts';
import { register } from '../../workloads/register.ts';
import { memoryPlace } from '../place.ts';
import { ChaosTestRunner } from '../runner.ts';

/** @param finalRead the outcome of every final read, in place of the system's own */
async function run(flaws: Flaws, finalRead?: Outcome | (() => Outcome | undefined)) {
  const fake = fakeEnvironment(flaws);
  let phase = '';
  const environment: Environment = {
    ...fake,
    async deploy(request) {
      const cluster = await fake.deploy(request);
      return {
        ...cluster,
        client(node) {
          const client = cluster.client(node);
          return {
            close: () => client.close(),
            apply: async (...given) =>
              (phase === 'final-reads' && (typeof finalRead === 'function' ? finalRead() : finalRead)) ||
              client.apply(...given),
          };
        },
      };
    },
  };
  const { detail } = await new ChaosTestRunner({
    environment,
    target: fakeTarget,
    settings: settingsSchema.parse({}),
    seed: 7,
    runId: 'r1',
    onProgress(progress) {
      if (progress.kind === 'phase') phase = progress.phase;
    },
  }).run(
    experiment({
      name: 'nodes/crash',
      question: 'Does the system keep its writes?',
      expectation: 'It does.',
      cluster: { nodes: 4 },
      workload: register({ ratePerSecond: 20 }),
      timeline: [at(0, crash({ nodes: { names: ['n4'] } }), { lastsMs: 500 })],
      recovery: { withinMs: 5_000 },
      checks: [noLostWrites()],
    }),
    await memoryPlace().open('nodes/crash'),
  );
  return detail;
}

const error: Outcome = { type: 'fail', error: '500', cause: 'status' };
const late: Outcome = { type: 'info', error: 'no response', cause: 'timeout' };
const starved = { starvedMs: 2_000 };

test.each<[string, Flaws, Outcome | undefined, true | undefined]>([
  ['a node that never serves', { deadNode: 'n2' }, undefined, true],
  ['errors on a starved host', starved, error, true],
  ['timeouts on a starved host', starved, late, undefined],
  ['a fault that was not verified', { killDoesNothing: true }, undefined, undefined],
  ['an environment that cannot deploy', { deployFails: true }, undefined, undefined],
])('whether the system is the cause of an inconclusive run: %s', async (_, flaws, finalRead, expected) => {
  const { verdict, isCausedBySystem } = await run(flaws, finalRead);

  expect({ verdict, isCausedBySystem }).toEqual({ verdict: 'inconclusive', isCausedBySystem: expected });
});

test.each([
  ['get errors', error],
  ['time out', late],
])('a system whose final reads %s for the whole bound has not recovered', async (_, finalRead) => {
  const { verdict, reason, metrics } = await run({}, finalRead);

  expect(verdict).toBe('fail');
  expect(reason).toMatch(/^back-to-steady-state: service stopped again .* n1 was down at the final reads/);
  expect(metrics.healToRecovery).toMatchObject({ value: null, atLeast: expect.any(Number) });
  expect(metrics.mttr).toMatchObject({ value: null, atLeast: expect.any(Number) });
});

test('final reads are repeated after an outage that ends within the bound', async () => {
  let attempts = 0;

  const { verdict } = await run({}, () => (++attempts <= 60 ? error : undefined));

  expect([verdict, attempts > 60]).toEqual(['pass', true]);
});
