import { type Checker, type Evidence, fail, inconclusive, isFaultEvent, pass } from '@qflow/checkers';

interface Times extends Evidence {
  readonly node: string;
  readonly servingMs: number;
  readonly steppedBackMs: number;
}

/** Reads the proof of the fault `busy-steps`, with the time of each node's threads. */
export function stepsStepBack(): Checker {
  return {
    name: 'steps-step-back',
    meaning: 'The kernel gives threads that run steps less time than the thread that votes and answers.',
    category: 'performance',

    check({ events }) {
      const proofs = events.filter(isFaultEvent).filter(({ f, phase }) => f === 'busy-steps' && phase === 'proved');
      const counted: Times[] = [];
      for (const proof of proofs) {
        const { evidence } = proof.value as { readonly evidence?: { readonly processor?: readonly Times[] } };
        const times = evidence?.processor ?? [];
        const held = times.find(({ steppedBackMs }) => steppedBackMs === 0);
        if (held !== undefined) {
          return fail(`${held.node} computed steps in the thread that serves, or in none of lower priority`, [held]);
        }
        counted.push(...times);
      }
      return counted.length > 0 ? pass(counted) : inconclusive('no steps kept a processor busy');
    },
  };
}
