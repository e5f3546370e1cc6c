import { type Checker, type History, isOperation } from '@qflow/checkers';
import { type Subject, subjectOf } from '../workloads/everything.ts';

/** Has a checker judge only what clients asked about one subject, of a run in which they ask about everything. */
export const about = (subject: Subject, checker: Checker): Checker => ({
  ...checker,
  check: (history) => checker.check(partOf(history, subject)),
});

/** Several checks are about each subject, and a history that is frozen stays as it is. */
const parts = new WeakMap<History, { [Of in Subject]?: History }>();

function partOf(history: History, subject: Subject): History {
  const known = parts.get(history) ?? {};
  if (Object.isFrozen(history.events)) parts.set(history, known);
  known[subject] ??= {
    ...history,
    events: history.events.filter((event) => !isOperation(event) || subjectOf(event) === subject),
  };
  return known[subject];
}

/** A checker that a run need not give anything to judge. */
export const ifAny = (checker: Checker): Checker => ({ ...checker, spare: true });
