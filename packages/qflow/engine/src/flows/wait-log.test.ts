import type { Sandbox } from '@qflow/ports';
import { expect, test } from 'vitest';
import { FlowCluster, flowText } from './testing/flow-cluster.ts';

const used = { fuel: 1, memoryBytes: 1, outputBytes: 0 };
const sandbox: Sandbox = { run: () => ({ outcome: 'error', message: 'no', encoding: new Uint8Array(), used }) };
const wait = (more = ''): string => flowText(`{ id: wait, type: event-trigger, event: go, timeout: 20000${more} }`);

function restartAll(cluster: FlowCluster, downMs: number): void {
  for (const node of cluster.nodes.keys()) cluster.world.crash(node);
  cluster.wait(downMs);
  for (const node of cluster.nodes.keys()) cluster.restart(node);
}

/** Virtual seconds from the start of a flow to its end. */
function secondsOf(flow: string, meanwhile: (cluster: FlowCluster) => void, nodes = 4): number {
  const cluster = new FlowCluster({ sandbox, nodes });
  const execution = cluster.start(flow);
  meanwhile(cluster);
  expect(cluster.finish(execution, 100_000).status).toBe('failed');
  return Math.round(cluster.world.clock.monotonicMs() / 1_000);
}

function restartThrice(cluster: FlowCluster): void {
  for (let round = 0; round < 3; round++) {
    cluster.wait(4_000);
    restartAll(cluster, 1_000);
  }
}

test.each([1, 4])('a wait keeps its deadline over restarts of all %i nodes', (nodes) => {
  expect(secondsOf(wait(), restartThrice, nodes)).toBe(20);
});

test('a backoff keeps its deadline over restarts', () => {
  const flow = flowText('{ id: a, type: task, source: x, retryPolicy: { maxAttempts: 2, backoffMs: 40000 } }');

  expect(secondsOf(flow, restartThrice)).toBe(secondsOf(flow, () => undefined));
});

test('a wait that ran out while the cluster was down ends at its start', () => {
  const outage = (cluster: FlowCluster): void => {
    cluster.wait(1_000);
    restartAll(cluster, 29_000);
  };

  expect(secondsOf(wait(), outage)).toBe(30);
});

test('a loop that comes back to a wait gets the whole timeout again', () => {
  const loop = (cluster: FlowCluster): void => {
    cluster.wait(10_000);
    cluster.ask({ kind: 'publish-event', event: 'go', payload: null });
    restartThrice(cluster);
  };

  expect(secondsOf(wait(', onSuccess: wait'), loop)).toBe(30);
});

test('a wait outlasts the compaction of the log', () => {
  const otherWaits = (cluster: FlowCluster): void => {
    cluster.start(wait().replace('id: flow', 'id: short').replace('20000', '500'));
    for (let count = 0; count < 50; count++) cluster.startAgain('short', null);
    restartThrice(cluster);
  };

  expect(secondsOf(wait(), otherWaits, 1)).toBe(20);
});
