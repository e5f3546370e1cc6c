import type { Sandbox } from '@qflow/ports';
import type { Traced } from '@qflow/simulation';
import { describe, expect, test } from 'vitest';
import { FlowCluster, flowText } from './testing/flow-cluster.ts';

const fuel = 100;

/** A sandbox in which every step does nothing, for as long as machines take for its fuel. */
const idling: Sandbox = {
  run: () => ({ outcome: 'completed', output: null, effects: [], used: { fuel, memoryBytes: 0, outputBytes: 4 } }),
};

const flow = flowText('{ id: work, type: task, source: "", timeout: 60000 }');

/** Four machines that run one step at a time, each for so long. Two of them run each step. */
function clusterOf(stepMs: number): FlowCluster {
  const cluster = new FlowCluster({ sandbox: idling });
  for (const node of cluster.nodes.keys()) {
    cluster.world.setLimits(node, { workers: 1, fuelPerMs: fuel / stepMs });
  }
  return cluster;
}

/** Starts flows at all nodes in turn, at a fixed rate, whatever becomes of them. */
function startAtRate(cluster: FlowCluster, perSecond: number, forMs: number) {
  const refused: string[] = [];
  const operation = { kind: 'start-flow', flow: 'flow', version: null, input: null, startedAtMs: 1 } as const;
  for (let sequence = 0; sequence < (forMs / 1_000) * perSecond; sequence += 1) {
    cluster.nodes[sequence % 4]?.submit(
      { client: 'eager', sequence, expiresAfterView: 50_000, operation },
      (answer) => answer.outcome === 'fail' && refused.push(answer.reason),
    );
    cluster.wait(1_000 / perSecond);
  }
  return refused;
}

const executionOf = ({ value }: Traced): string => (value as { readonly execution: string }).execution;

/** How long the execution that ended last took. */
function waitedMs(cluster: FlowCluster): number {
  const [end] = cluster.said('execution-ended').slice(-1) as [Traced];
  const [start] = cluster.said('execution-started').filter((one) => executionOf(one) === executionOf(end)) as [Traced];
  return end.atMs - start.atMs;
}

describe('a cluster that is asked for more flows than it can run', () => {
  test('goes on to run as many as it can, each in a second or two, and refuses the others at once', () => {
    const cluster = clusterOf(100);
    cluster.start(flow);
    const ended = () => cluster.said('execution-ended').filter(({ node }) => node === 0).length;

    const refusedAtFirst = startAtRate(cluster, 100, 10_000);
    const endedAtFirst = ended();
    const refused = startAtRate(cluster, 100, 20_000);

    const canPerSecond = 20;
    expect(endedAtFirst).toBeGreaterThan(0.9 * 10 * canPerSecond);
    expect(ended() - endedAtFirst).toBeGreaterThan(0.9 * 20 * canPerSecond);
    expect(waitedMs(cluster)).toBeLessThan(2_500);
    expect(new Set([...refusedAtFirst, ...refused])).toEqual(new Set(['overloaded']));
    // Next to nothing is done more often than it has to be.
    expect(cluster.said('step-reassigned').length).toBeLessThan(0.02 * cluster.said('step-started').length);
  });

  test('takes one again when one is over', () => {
    const cluster = clusterOf(30_000);
    const first = cluster.start(flow);
    const answers: string[] = [];
    const startOneMore = (sequence: number): void => {
      const operation = { kind: 'start-flow', flow: 'flow', version: null, input: null, startedAtMs: 1 } as const;
      cluster.nodes[1]?.submit({ client: 'eager', sequence, expiresAfterView: 10_000, operation }, (answer) =>
        answers.push(answer.outcome === 'fail' ? answer.reason : answer.outcome),
      );
    };
    for (let sequence = 1; sequence <= 31; sequence += 1) {
      startOneMore(sequence);
    }
    cluster.wait(1_000, () => answers.length === 31);
    expect(new Set(answers)).toEqual(new Set(['ok']));
    startOneMore(32);
    expect(answers.at(-1)).toBe('overloaded');
    cluster.ask({ kind: 'control-execution', execution: first, control: 'abort' }, 1);
    startOneMore(33);
    cluster.wait(1_000, () => answers.length === 33);
    expect(answers.at(-1)).toBe('ok');
  });
});
