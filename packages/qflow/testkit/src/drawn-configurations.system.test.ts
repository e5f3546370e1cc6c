import { ChaosTestRunner, configured, draw, type Experiment, type RunConfiguration, settingsSchema } from '@qflow/core';
import { createRandom, simulation } from '@qflow/environments';
import { experimentCatalogue, qflowRegistry as registry } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';

const settings = settingsSchema.parse({});
const target = qflow();
const environment = simulation();
const seeds = Array.from({ length: 60 }, (_, place) => place + 1);

/** Their own harm takes all nodes that may fail, for all of the time. */
const withoutRoom = [
  'nodes/partial-failure',
  'byzantine/stalling',
  'byzantine/incorrect-results',
  'byzantine/containment',
];

const drawn = (experiment: Experiment): readonly RunConfiguration[] =>
  seeds.map((seed) => draw({ registry, experiment, target, settings, random: createRandom(seed) }));

const whyNot = (experiment: Experiment): Promise<string | null> =>
  new ChaosTestRunner({ environment, target, settings, seed: 1, runId: 'drawn' }).unrunnable(experiment);

test.each(experimentCatalogue)(
  '$name can be run in whatever way a seed draws it, and gets further harm from some where there is room',
  async (experiment) => {
    const configurations = drawn(experiment);
    const further = configurations.filter(({ timeline }) => timeline.length > experiment.timeline.length).length;
    // What goes beyond the tolerance is thought out to the last node.
    const getsNone = experiment.beyondTolerance !== undefined || withoutRoom.includes(experiment.name);
    expect(further > 0 && further < seeds.length).toBe(!getsNone);

    // What does not run here as it is written does not run here in any other way either.
    if ((await whyNot(experiment)) !== null) return;
    const obstacles = await Promise.all(configurations.map((one) => whyNot(configured(experiment, one, registry))));
    expect(obstacles.filter((why) => why !== null)).toEqual([]);
  },
);
