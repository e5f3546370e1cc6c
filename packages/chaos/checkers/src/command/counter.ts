import type { Budget } from '../budget/budget.ts';
import type { Checker } from '../checker.ts';
import type { History, Json } from '../history/history.ts';
import { amountOf } from '../history/numbers.ts';
import { operations } from '../history/operations.ts';
import { linearizable } from '../linearizability/linearizable.ts';
import { type CounterOptions, counter, returnedCount } from '../linearizability/models/counter.ts';
import type { Model } from '../linearizability/models/model.ts';

/**
 * A counter whose updates return the new count (Redis's INCR), the old one (fetch-and-add) or only their own amount (Jepsen).
 * A history does not say which, and must follow one convention throughout.
 */
export function counterChecker(initial: Json | undefined, budget: Budget): Checker {
  function check(history: History, convention: CounterOptions) {
    const startingWith = (first?: Json) =>
      counter({ ...convention, initial: typeof first === 'number' ? first : 0 }) as Model;
    const open = initial === undefined ? { startingWith } : {};
    return linearizable({ model: startingWith(initial), budget, ...open }).check(history);
  }
  return {
    name: 'linearizable',
    check(history) {
      const returnsCounts = operations(history).some((operation) => {
        const count = returnedCount(operation);
        return count !== undefined && count !== amountOf(operation.value);
      });
      if (!returnsCounts) return check(history, {});
      const asNew = check(history, { returns: 'new' });
      if (asNew.verdict === 'pass') return asNew;
      const asOld = check(history, { returns: 'old' });
      return asOld.verdict === 'pass' || (asNew.verdict === 'fail' && asOld.verdict !== 'fail') ? asOld : asNew;
    },
  };
}
