import { experiment, type Target } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { anythingAtOnce } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { seedCount } from '../../../../tests/support/seeds.ts';
import { runOnce } from './detection/run.ts';
import { drawnBy } from './simulated-experiments.ts';

test('the engine survives outages with crash loops, and each ends about when it is meant to', async () => {
  const outages = [];
  const count = seedCount(1, 3);
  for (let seed = 0; outages.length < count && seed < 200; seed++) {
    const experiment = drawnBy(seed, anythingAtOnce);
    if (experiment.timeline.some(({ fault }) => fault.name === 'crash-loop')) outages.push({ seed, experiment });
  }
  expect(outages).toHaveLength(count);

  for (const outage of outages) {
    const { result } = await runOnce({ ...outage, environment: simulation(), target: qflow() });
    const { baselineMs, harmMs } = outage.experiment;

    expect(result.verdict, result.reason).toBe('pass');
    expect(result.faults.some(({ fault, proof }) => fault === 'crash-loop' && proof.proved)).toBe(true);
    // In virtual time.
    for (const { injectedAtMs } of result.faults) expect(injectedAtMs ?? 0).toBeLessThan(baselineMs + 2 * harmMs);
  }
});

test('a node that dies by itself, and stays dead, fails a swarm run', async () => {
  const sound = qflow();
  const target: Target = {
    ...sound,
    async prepare(request) {
      const prepared = await sound.prepare(request);
      return {
        ...prepared,
        inProcess(index, ports) {
          ports.clock.after(1_500, () => {
            if (index === 0) throw new Error('a defect');
          });
          return prepared.inProcess!(index, ports);
        },
      };
    },
  };
  const calm = experiment({ ...anythingAtOnce, timeline: [], harmMs: 1_000, recovery: { withinMs: 1_000 } });

  const { result } = await runOnce({ experiment: calm, environment: simulation(), target, seed: 1 });

  expect(result).toMatchObject({ verdict: 'fail', reason: expect.stringContaining('nodes-survive') });
});
