import { type Checker, inconclusive, isOperation, pass } from '@qflow/checkers';
import { causeOf, NOT_UNDERSTOOD } from '@qflow/core';

export { NOT_UNDERSTOOD };

export const notUnderstood = (what: string) =>
  ({ error: `${NOT_UNDERSTOOD}: ${what}`, cause: 'not-understood' }) as const;

/** Every answer of the system said what became of the operation: where one did not, the run shows nothing. */
export function answersUnderstood(): Checker {
  return {
    name: 'answers-understood',
    meaning: 'Every answer of the system said what became of the operation: where one did not, the run shows nothing.',
    category: 'safety',
    check({ events }) {
      const strange = events.find((event) => isOperation(event) && causeOf(event) === 'not-understood');
      if (strange === undefined || !isOperation(strange)) return pass();
      return inconclusive(strange.error!.replace(`${NOT_UNDERSTOOD}: `, ''));
    },
  };
}
