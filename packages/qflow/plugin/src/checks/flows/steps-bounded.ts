import { type Checker, fail, inconclusive, isFaultEvent, isNodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';

export interface StepsBoundedOptions {
  /** The most steps that a node may have at one time, those that wait included. */
  readonly within: number;
}

/**
 * Reads node events `steps-waiting` with `{steps}`, by which honest nodes tell that they have twice as many as ever
 * before, and the fault event `steps.abort` with `{refused}`.
 */
export function stepsBounded({ within }: StepsBoundedOptions): Checker {
  return {
    name: 'steps-bounded',
    meaning: 'Nodes refuse further flows once more steps wait than the bound allows.',
    category: 'performance',
    // A node that has been paused gets at once all the steps that the others have accepted meanwhile.
    sizing: true,
    isFinalOnceFailed: true,
    reads: ['steps-waiting'],

    check({ events }) {
      let greatest = 0;
      for (const event of events.filter(isNodeEvent)) {
        const steps = event.honest && event.event === 'steps-waiting' ? Number(field(event, 'steps')) : 0;
        if (steps > within)
          return fail(`${event.node} had ${steps} steps to run, and ${within} may wait`, [{ ...event }]);
        greatest = Math.max(greatest, steps);
      }
      const refused = events
        .filter(isFaultEvent)
        .filter(({ f }) => f === 'steps.abort')
        .reduce((sum, { value }) => sum + ((value as { readonly refused?: number } | null)?.refused ?? 0), 0);
      return refused > 0
        ? pass([{ greatestSteps: greatest, refused }])
        : inconclusive('nobody was turned away, so no queue can have been full');
    },
  };
}
