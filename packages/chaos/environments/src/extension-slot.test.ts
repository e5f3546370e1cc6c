import {
  at,
  type Extension,
  experiment,
  type Fault,
  type LastingHarm,
  misfit,
  pause,
  recordHistory,
  register,
  slowed,
} from '@qflow/core';
import { expect, onTestFinished, test } from 'vitest';
import { fakeTarget } from './compliance/fake-target.ts';
import { simulation } from './simulation/simulation.ts';

const stale: LastingHarm = {
  ...slowed,
  name: 'cache.stale',
  ends: 'cache.refresh',
  left: (node) => `the cache of ${node} is stale`,
};

function cache(calls: string[] = []): Extension {
  return {
    capabilities: [stale, { name: 'cache.swapped', command: null, undone: null, isOfMachine: true }],
    start: (host) => ({
      controls: { cache: 'control' },
      means: { [stale.name]: host.selfInjected(stale.name) },
      onEvent: ({ node, event }) => void calls.push(`${node} ${event}`),
      isHonest: (node) => node !== 'n2',
      onExit: (node) => void calls.push(`${node} exited`),
      close: async () => void calls.push('closed'),
    }),
  };
}

async function deployed(extension: Extension) {
  const history = recordHistory();
  const cluster = await simulation().deploy({
    target: { ...fakeTarget(), extension },
    size: 2,
    seed: 1,
    runId: 'test',
    history,
  });
  onTestFinished(() => cluster.stop());
  return { cluster, history, node: cluster.nodes[0]! };
}

test("an extension's fault is recorded, found as a leftover, and undone", async () => {
  const { cluster, history, node } = await deployed(cache());

  await cluster.harms!.apply(stale, node, stale.example);
  expect(await cluster.residue()).toMatchObject([{ kind: 'cache.stale', what: 'the cache of n1 is stale' }]);
  await cluster.undo(cluster.harms!.undoOf(stale, node));

  expect(await cluster.residue()).toEqual([]);
  expect(history.frozen().events.flatMap((event) => ('f' in event ? event.f : []))).toEqual([
    'cache.stale',
    'cache.refresh',
  ]);
});

test('an extension adds controls, follows events and exits, and marks dishonest nodes', async () => {
  const calls: string[] = [];
  const { cluster, history, node } = await deployed(cache(calls));
  await cluster.processes!.kill(node);
  expect(calls).toEqual(expect.arrayContaining(['n1 started', 'n1 exited']));
  await cluster.stop();

  expect(calls).toContain('closed');
  expect(cluster.controls).toEqual({ cache: 'control' });
  const starts = history.frozen().events.filter((event) => event.type === 'event' && event.event === 'started');
  expect(starts).toMatchObject([{ honest: true }, { honest: false }]);
});

test('a capability is offered only with its extension, and where the environment can host it', () => {
  const whyNot = (fault: Partial<Fault>, target: object = {}) => {
    const written = experiment({
      name: 'nodes/cache',
      question: '?',
      expectation: '!',
      cluster: { nodes: 4 },
      workload: register({}),
      timeline: [at(0, { ...pause({ nodes: 'leader' }), ...fault })],
      recovery: { withinMs: 1_000 },
      checks: [{ name: 'holds', check: () => ({ verdict: 'pass' }) }],
    });
    return misfit(written, simulation(), { name: 'store', workloads: ['register'], ...target });
  };

  expect(whyNot({ needs: ['cache.stale'] }, { extension: cache() })).toBeNull();
  expect(whyNot({ needs: ['cache.stale'], extension: cache() })).toBeNull();
  expect(whyNot({ needs: ['cache.stale'] })).toContain('needs cache.stale');
  expect(whyNot({ needs: ['cache.swapped'] }, { extension: cache() })).toContain('needs cache.swapped');
});
