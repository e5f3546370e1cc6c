import { configured, draw, type Experiment, misfit, settingsSchema } from '@qflow/core';
import { createRandom, simulation } from '@qflow/environments';
import { experimentCatalogue, qflowRegistry as registry } from '@qflow/plugin';
import { qflow } from '@qflow/targets';

/** Whether a simulated world can do the harm that an experiment needs. */
const isSimulated = (experiment: Experiment): boolean => misfit(experiment, simulation(), qflow()) === null;

/** Those that run in simulation, and those that are not runnable there. */
export const simulatedExperiments: readonly Experiment[] = experimentCatalogue.filter(isSimulated);
export const unsimulatedExperiments: readonly Experiment[] = experimentCatalogue.filter((one) => !isSimulated(one));

/** The experiment as `qflow-chaos run --draw` has it with this seed. */
export const drawnBy = (seed: number, experiment: Experiment): Experiment =>
  configured(
    experiment,
    draw({ registry, experiment, target: qflow(), settings: settingsSchema.parse({}), random: createRandom(seed) }),
    registry,
  );
