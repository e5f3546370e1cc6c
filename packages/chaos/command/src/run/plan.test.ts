import { defaultSafetyRules, settingsSchema } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { experimentCatalogue } from '@qflow/suites';
import { fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { plan } from './plan.ts';
import type { RunRequest } from './request.ts';

function planOf(wanted: string, settings: object): Promise<string> {
  const request: Partial<RunRequest> = {
    experiments: experimentCatalogue.filter(({ name }) => name === wanted),
    environment: simulation(),
    target: { ...fakeTarget, promises: { failoverMs: 15_000 } },
    settings: settingsSchema.parse(settings),
    rules: defaultSafetyRules,
    alerts: [],
    seed: 1,
  };
  return plan(request as RunRequest);
}

test('a plan shows faults at the intensity of the run', async () => {
  expect(await planOf('network/packet-loss', {})).toContain('at 9 s: lose 10.0 %');
  expect(await planOf('network/packet-loss', { intensity: 0.8 })).toContain('at 9 s: lose 23.0 %');
});

test('a plan shows rounds, the fitted size, and the wait for a failover', async () => {
  const planned = await planOf('nodes/multiple-failures', { duration: 300_000, blastRadius: 0.1 });

  expect(planned).toContain('in rounds of 3.6 s');
  expect(planned).toContain('1 of 10 nodes');
  expect(planned).toMatch(/at 0.5 s: kill 1 node .*waits up to 15 s for a failover/);
});
