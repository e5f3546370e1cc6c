import type { AttestableOutcome, Ports, Random, StepRunner } from '@qflow/ports';

/** Runs steps and changes what most of them came to: an honest executor behind it attests lies, a fresh one each time. */
export function lyingSteps(steps: StepRunner, random: Random): StepRunner {
  return {
    submit: (order, answer) =>
      steps.submit(order, (outcome) =>
        answer(outcome.outcome === 'completed' && random.unit() < 0.8 ? falsified(outcome, random) : outcome),
      ),
  };
}

const falsified = (
  outcome: Extract<AttestableOutcome, { outcome: 'completed' }>,
  random: Random,
): AttestableOutcome => ({
  ...outcome,
  output: random.uint32(),
  effects: [...outcome.effects, { kind: 'append', key: 'lies', value: 'x' }, ...outcome.effects],
});

/** Until `untilMs` of the node's life some steps are cut off by its watchdog, fail with the machine, or find it busy. */
export function unsteadySteps({ steps, clock }: Ports, random: Random, untilMs: number): StepRunner {
  return {
    submit(order, answer) {
      const chance = clock.monotonicMs() < untilMs ? random.unit() : 1;
      steps.submit(order, (outcome) => {
        if (chance < 0.03) {
          answer({ outcome: 'deadline', message: 'the test ended it' });
        } else if (chance < 0.05) {
          answer({ outcome: 'host-error', message: 'the test broke it' });
        } else if (chance < 0.08) {
          answer({ outcome: 'busy', message: 'the test says so' });
        } else {
          answer(outcome);
        }
      });
    },
  };
}
