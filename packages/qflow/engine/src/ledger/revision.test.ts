import type { Sandbox } from '@qflow/ports';
import { expect, test } from 'vitest';
import { parseFlow } from '../flows/parse-flow.ts';
import { FlowCluster, flowText } from '../flows/testing/flow-cluster.ts';
import { requestBounds } from './fields.ts';

const longKey = '\u0001'.repeat(requestBounds.keyBytes);
const effects = [
  { kind: 'write', key: 'stock', value: '1' },
  { kind: 'compare-and-set', key: 'stock', expected: '1', value: '2' },
  { kind: 'compare-and-set', key: 'stock', expected: '1', value: '3' },
  { kind: 'append', key: 'full', value: 'x' },
  { kind: 'compare-and-set', key: longKey, expected: '1', value: '3' },
];
const used = { fuel: 1, memoryBytes: 1, outputBytes: 0 };
const sandbox: Sandbox = {
  run: () => ({ outcome: 'completed', output: null, effects, encoding: new Uint8Array(), used }),
};

const waiting = { ...parseFlow(flowText('{ id: wait, type: event-trigger, event: go }')), id: 'waiting' };
const create = (cluster: FlowCluster, version: number) =>
  cluster.ask({ kind: 'create-flow', flow: { ...waiting, version: String(version) } });
const versions = Array.from({ length: 64 }, (_, index) => index + 1);

function refusalsIn(cluster: FlowCluster): readonly string[] {
  cluster.ask({ kind: 'write', key: 'full', value: 'x'.repeat(requestBounds.valueBytes) });
  const { log } = cluster.finish(cluster.start(flowText('{ id: a, type: task, source: x }')));
  return log.filter(({ event }) => event === 'effect-refused').map(({ detail }) => detail);
}

test('the log of an execution names each refused effect', () => {
  const cluster = new FlowCluster({ sandbox });

  expect(refusalsIn(cluster)).toEqual([
    'effects[2], compare-and-set: register "stock" holds another value',
    'effects[3], append: register "full" would be too large',
    expect.stringMatching(/^effects\[4\].*…" holds another value$/),
  ]);
  expect(cluster.register('stock')).toBe('2');
});

test('a 65th version retires the oldest one that no execution uses', () => {
  const cluster = new FlowCluster({ sandbox, nodes: 1 });
  const executions = versions.map((version) => {
    create(cluster, version);
    return cluster.startAgain('waiting', null);
  });
  expect(create(cluster, 65)).toMatchObject({ kind: 'refused', reason: expect.stringContaining('abort them') });

  for (const execution of executions.slice(1, 3))
    cluster.ask({ kind: 'control-execution', execution, control: 'abort' });
  expect(create(cluster, 64).kind).toBe('refused');
  expect(create(cluster, 65).kind).toBe('flow-created');
  cluster.world.crash(0);
  cluster.restart(0);
  cluster.ask({ kind: 'publish-event', event: 'go', payload: null });

  expect(
    [...versions, 65].filter((version) => cluster.nodes[0]!.flows.flow('waiting', String(version)) === null),
  ).toEqual([2]);
  expect(executions.slice(0, 2).map((execution) => cluster.status(execution))).toEqual(['completed', 'aborted']);
});

test('a leader whose disk fails while it proposes the revision refuses the flow', () => {
  const cluster = new FlowCluster({ sandbox });
  const { leader } = cluster.nodes[0]!.status();
  cluster.world.disk(leader).failWrites('EIO');

  expect(() => cluster.ask({ kind: 'create-flow', flow: waiting }, leader)).toThrow('"reason":"storage-failed"');
});
