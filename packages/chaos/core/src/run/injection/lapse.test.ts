import { expect, test } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import { exhaustCpu } from '../../faults/exhaust-cpu.ts';
import type { Fault } from '../../faults/fault.ts';
import type { FaultRecord } from '../../result/result.ts';
import type { Injection } from './injection.ts';
import { lapseWatcher, unlessLapsed } from './lapse.ts';

const node = { name: 'n1', index: 0 };
const limit = exhaustCpu({ nodes: 'all' });

/** The times from which things are so. The fault lasts from 0 to 3,000 ms. */
interface Story {
  readonly escapes?: number;
  readonly isOff?: number;
  readonly isRestarted?: number;
  readonly failsVerify?: number;
}

async function lapseIn(story: Story): Promise<FaultRecord['lapse']> {
  let nowMs = 0;
  const is = (what: keyof Story): boolean => nowMs >= (story[what] ?? Infinity);
  const ofCommands: Fault = { ...limit, needs: [], isInForce: async () => !is('failsVerify') };
  const fault = story.failsVerify === undefined ? limit : ofCommands;
  const injection = { opportunity: { entry: { fault } }, victims: [node], injectedAtMs: 0 } as unknown as Injection;
  const cluster = {
    clock: {
      async sleep(delayMs: number) {
        nowMs += delayMs;
        if (nowMs >= 3_000) injection.removalAtMs = nowMs;
      },
    },
    processes: { identityOf: () => ({ startTime: is('isRestarted') ? '2' : '1' }), state: async () => 'running' },
    harms: { escapes: () => is('escapes'), on: async () => (is('isOff') ? [] : [node.name]) },
  } as unknown as Cluster;

  await lapseWatcher(cluster, injection, () => nowMs)(() => false);
  return injection.lapse;
}

test.each<[string, Story, FaultRecord['lapse']]>([
  ['a fault that ends by its removal has no lapse', { isOff: 3_000 }, undefined],
  ['a fault counts up to the last look before an escape', { escapes: 600 }, { atMs: 500, cause: 'escape' }],
  ['a server that a wrapper starts anew escapes', { isOff: 300, escapes: 900 }, { atMs: 250, cause: 'escape' }],
  ['a restarted node does not escape', { isOff: 300, isRestarted: 600, escapes: 900 }, { atMs: 250, cause: 'exit' }],
  ['a command ends when its verification fails', { failsVerify: 1_500 }, { atMs: 1_000, cause: 'verify' }],
  ['a command may end with its node', { failsVerify: 1_500, isRestarted: 1_500 }, { atMs: 1_000, cause: 'exit' }],
])('%s', async (_, story, lapse) => {
  expect(await lapseIn(story)).toEqual(lapse);
});

test('a fault that ends with its node stays verified, and one that the node outlives does not', () => {
  const proofAfter = (cause: 'exit' | 'escape') =>
    unlessLapsed({ injectedAtMs: 100, proof: { proved: true }, lapse: { atMs: 350, cause } } as FaultRecord).proof;

  expect(proofAfter('exit')).toEqual({ proved: true });
  expect(proofAfter('escape')).toEqual({ proved: false, reason: expect.stringContaining('after 250 ms') });
});
