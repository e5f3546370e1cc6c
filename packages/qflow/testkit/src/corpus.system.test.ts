import { configured, worldsOfCorpus } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { anythingAtOnce, qflowRegistry as registry } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { runOnce } from './detection/run.ts';

const target = qflow();
const worlds = worldsOfCorpus(await target.corpus?.(), 'the corpus of Qflow');

test('each world in the corpus of Qflow is a swarm run whose faults and knobs still exist', () => {
  expect(new Set(worlds.map(({ experiment }) => experiment))).toEqual(new Set([anythingAtOnce.name]));
  for (const { configuration } of worlds) {
    expect(configured(anythingAtOnce, configuration, registry).timeline).toHaveLength(configuration.timeline.length);
    expect(target.knobs).toEqual(expect.arrayContaining(Object.keys(configuration.conditions?.limits.knobs ?? {})));
  }
});

// `.ci/long explore` runs them all.
test.each([0, 1])('world %i of that corpus passes', async (place) => {
  const { seed, configuration } = worlds[place]!;
  const experiment = configured(anythingAtOnce, configuration, registry);

  const { result } = await runOnce({ experiment, environment: simulation(), target, seed });

  expect(result.verdict, result.reason).toBe('pass');
});
