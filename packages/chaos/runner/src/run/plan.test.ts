import { defaultSafetyRules, settingsSchema } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { experimentCatalogue } from '@qflow/plugin';
import { fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { RunRequest } from '../request/request.ts';
import { plan } from './plan.ts';

function planOf(wanted: string, settings: object, hasDetails = false): Promise<string> {
  const request: Partial<RunRequest> = {
    experiments: experimentCatalogue.filter(({ name }) => name.startsWith(wanted)),
    environment: simulation(),
    target: { ...fakeTarget, promises: { failoverMs: 15_000 } },
    settings: settingsSchema.parse(settings),
    rules: defaultSafetyRules,
    alerts: [],
    seed: 1,
    replayFlags: [],
  };
  return plan(request as RunRequest, hasDetails);
}

test('a plan shows faults at the intensity of the run', async () => {
  expect(await planOf('network/packet-loss', {})).toContain('at 9 s: lose 10.0 %');
  expect(await planOf('network/packet-loss', { intensity: 0.8 })).toContain('at 9 s: lose 23.0 %');
});

test('a plan shows rounds, the fitted size, and the wait for a failover', async () => {
  const planned = await planOf('network/asymmetric-partition', { duration: 300_000, blastRadius: 0.1 });

  expect(planned).toContain('in 22 rounds of 12 s');
  expect(planned).toContain('1 of 10 nodes');
  expect(planned).toMatch(/at 0.5 s: cut .*waits up to 15 s for a failover/);
  expect(planned).toContain('Measures a failover once');
});

test('a question about several faults at once is not thinned out to fit a blast radius', async () => {
  expect(await planOf('nodes/multiple-failures', { blastRadius: 0.1 })).toContain(
    'Give it --blast-radius 0.29 or more',
  );
});

test('a plan gives the faults and the time of the whole run, which grow with the failure rate', async () => {
  expect(await planOf('network/split-brain', {})).toContain('In total: about 3 faults in 19 s');
  expect(await planOf('network/split-brain', { failureRate: 0.3 })).toContain('In total: about 9 faults in 50 s');
});

test('the plan of all experiments fits two screens, and keeps the limits', async () => {
  const summary = await planOf('', {});

  expect(summary.split('\n').length).toBeLessThan(50);
  expect(summary).toMatch(/at worst +\d+ of \d+ nodes at once.*stops at .*host-reserve.*--details/s);
  expect(await planOf('nodes/', { safetyChecks: false })).toContain('nothing: safetyChecks is off');
  expect((await planOf('', {}, true)).match(/^ {2}question/gm)).toHaveLength(experimentCatalogue.length);
});
