import type { Checker } from '../checker.ts';
import { linesOf, type Operation, operations } from '../history/operations.ts';
import { fail, inconclusive, pass } from '../verdict.ts';

/**
 * The system gives no identifier out twice.
 *
 * Reads the answers of `generate`.
 */
export function uniqueIdentifiers(): Checker {
  return {
    name: 'unique-identifiers',
    meaning: 'The system gives no identifier out twice.',
    category: 'safety',
    advice:
      'Identifiers were not unique. Check that the counter or reserved range behind them is synced and replicated before use, and that no two nodes share a node id.',

    check(history) {
      const given = new Map<string, Operation>();
      for (const operation of operations(history)) {
        if (operation.f !== 'generate' || operation.outcome !== 'ok') continue;
        const name = JSON.stringify(operation.result);
        const before = given.get(name);
        if (before !== undefined)
          return fail(`${name} was given out twice`, [...linesOf(before), ...linesOf(operation)]);
        given.set(name, operation);
      }
      return given.size > 0 ? pass([{ identifiers: given.size }]) : inconclusive('no identifier was given out');
    },
  };
}
