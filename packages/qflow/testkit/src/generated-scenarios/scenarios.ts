import { configured, draw, type Environment, type Experiment, offersOf, settingsSchema } from '@qflow/core';
import { createRandom } from '@qflow/environments';
import { anythingAtOnce, qflowRegistry as registry } from '@qflow/plugin';
import { qflow } from '@qflow/targets';

/** The first seeds whose scenario has an operator's step of this kind, as the command generates them. */
export function scenariosWith(kind: string, count: number, environment: Environment) {
  const target = qflow();
  const offered = environment.name === 'simulation' ? {} : { offers: offersOf(environment, target) };
  const request = { experiment: anythingAtOnce, target, settings: settingsSchema.parse({}), ...offered };
  const found: { readonly seed: number; readonly experiment: Experiment }[] = [];
  for (let seed = 1; found.length < count; seed++) {
    if (seed > 100 * count) throw new Error(`too few scenarios have the step "${kind}"`);
    const scenario = draw({ registry, ...request, random: createRandom(seed) });
    if (scenario.timeline.some(({ fault, whenReady }) => whenReady && fault.kind === kind)) {
      found.push({ seed, experiment: configured(anythingAtOnce, scenario, registry) });
    }
  }
  return found;
}
