import { simulation } from '@qflow/environments';
import { firstDifference } from '@qflow/simulation';
import { qflow } from '@qflow/targets';
import { describe, expect, test } from 'vitest';
import { runOnce } from './detection/run.ts';
import { unsimulatedExperiments } from './simulated-experiments.ts';
import { engineCluster } from './worlds/engine-cluster.ts';

test.each(unsimulatedExperiments.map((experiment) => ({ name: experiment.name, experiment })))(
  '$name says that it is not runnable in simulation',
  async ({ experiment }) => {
    const { result } = await runOnce({ experiment, environment: simulation(), target: qflow(), seed: 1 });
    expect(result).toMatchObject({
      verdict: 'not-runnable',
      reason: expect.stringContaining('which the "simulation" environment does not offer'),
    });
  },
);

describe('a breach of determinism', () => {
  test('planted in a node is named by the first event that differs', async () => {
    let runs = 0;
    const found = await firstDifference(5, (seed, journal) => {
      runs += 1;
      const cluster = engineCluster({ seed, nodes: 4, journal });
      // As if node 2 looked at a clock of the machine's own before it asks.
      const leaked = `run ${runs}`;
      cluster.world.run({ untilMs: 100 });
      cluster.ask(1, { kind: 'write', key: 'k', value: 'same' });
      cluster.world.run({ untilMs: 150 });
      cluster.ask(2, { kind: 'write', key: 'k', value: leaked });
      cluster.world.run({ untilMs: 400 });
    });
    expect(found?.first?.atMs).toBeGreaterThanOrEqual(100);
    expect(found?.first?.what).toMatch(/^node 2 (sends|appends) \d+ bytes/);
    expect(found?.message).toContain('Seed 5 is not deterministic. The first run at 15');
  });
});
