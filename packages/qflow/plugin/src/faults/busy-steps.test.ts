import type { Cluster } from '@qflow/core';
import { recordHistory } from '@qflow/core';
import { fakeCluster, virtualClock } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { busySteps } from './busy-steps.ts';

/** A cluster that begins every step, and whose threads have used more at each look. @param perLookMs of those of steps */
async function proved(perLookMs: number) {
  const clock = virtualClock();
  const history = recordHistory();
  history.startClock(clock);
  const fake = fakeCluster({ size: 4, seed: 1, history }, clock);
  let steppedBackMs = 0;
  const cluster: Cluster = {
    ...fake,
    harms: {
      ...fake.harms!,
      async account() {
        steppedBackMs += perLookMs;
        return { servingMs: 100, steppedBackMs };
      },
    },
    controls: {
      steps: {
        newOwner: () => 'stranger',
        runAway: async () => undefined,
        abort: async () => undefined,
        seen: () => ({
          begun: new Set(['stranger-loops', 'stranger-module-loops']),
          underWay: 0,
          mostAtOnce: new Map(),
        }),
      },
    },
  };
  const healing = { register: async () => undefined, now: async () => undefined, scope: () => healing };
  const fault = busySteps({ nodes: 'leader', ratePerSecond: 10 });
  const victims = fake.nodes.slice(0, 1);
  return fault.prove(cluster, victims, await fault.inject(cluster, victims, healing));
}

test('is proved by what the kernel counts for the threads of a node', async () => {
  expect(await proved(300)).toEqual({
    proved: true,
    evidence: { processor: [{ node: 'n1', servingMs: 100, steppedBackMs: 900 }] },
  });
});

test('is not proved where next to no time is used', async () => {
  expect(await proved(1)).toEqual({ proved: false, reason: 'the kernel counted little for n1' });
});
