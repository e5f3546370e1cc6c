import { type Checker, inconclusive, isOperation, pass } from '@qflow/checkers';

/** Begins the error of an operation whose answer a client could make nothing of. */
export const NOT_UNDERSTOOD = 'answer not understood';

/** Every answer of the system said what became of the operation: where one did not, the run shows nothing. */
export function answersUnderstood(): Checker {
  return {
    name: 'answers-understood',
    meaning: 'Every answer of the system said what became of the operation: where one did not, the run shows nothing.',
    category: 'safety',
    check({ events }) {
      const strange = events.find((event) => isOperation(event) && event.error?.startsWith(NOT_UNDERSTOOD));
      if (strange === undefined || !isOperation(strange)) return pass();
      return inconclusive(strange.error!.slice(NOT_UNDERSTOOD.length + 2));
    },
  };
}
