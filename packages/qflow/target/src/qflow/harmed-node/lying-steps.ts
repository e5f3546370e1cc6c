import type { Lies } from '@qflow/plugin';
import type { AttestableOutcome, Digest, Json, StepRun, StepRunner } from '@qflow/ports';
import { drawsOf, unit } from './draws.ts';

type Completed = Extract<AttestableOutcome, { readonly outcome: 'completed' }>;

/**
 * Runs steps, and changes what some of them came to: those that the seed says, and to what it says, so that all Byzantine nodes who share
 * it agree. An honest executor then signs that.
 * @param lied told of each before it is answered
 */
export function lyingSteps(
  steps: StepRunner,
  hash: (bytes: Uint8Array) => Digest,
  lies: () => Pick<Lies, 'results' | 'seed'> | null,
  lied: (run: StepRun) => void,
): StepRunner {
  return {
    submit: (order, answer) =>
      steps.submit(order, (outcome) => {
        const { results, seed } = lies() ?? { results: 0, seed: 0 };
        const draw = drawsOf(hash, `${seed} ${order.run.execution} ${order.run.step}`);
        if (outcome.outcome !== 'completed' || unit(draw()) >= results) {
          answer(outcome);
          return;
        }
        lied(order.run);
        answer(falsified(outcome, draw()));
      }),
  };
}

const falsified = (outcome: Completed, drawn: number): Completed => ({
  ...outcome,
  output: drawn,
  effects: outcome.effects.map((effect) => (hasText(effect) ? { ...effect, value: `false-${drawn} ` } : effect)),
});

const hasText = (effect: Json): effect is { readonly value: string } =>
  typeof effect === 'object' && effect !== null && 'value' in effect && typeof effect.value === 'string';
