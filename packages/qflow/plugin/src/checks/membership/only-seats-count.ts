import { type Checker, fail, inconclusive, isFaultEvent, isNodeEvent, pass } from '@qflow/checkers';
import { injectionWindows } from '@qflow/core';
import { field } from '../field.ts';

/**
 * Whoever sits approves nothing while they are there. Reads the fault events `strangers` (proved), `byzantine.strangers` and
 * `byzantine.strangers-gone` `{node, knocked, letIn, asked, counted}`, and node events `epoch-closed` `{seat}` and `change-approved`
 * `{seat, by}`.
 */
export function onlySeatsCount(): Checker {
  return {
    name: 'only-seats-count',
    meaning: 'Unknown peers get no validator slot, their approvals do not count, and no node treats them as members.',
    category: 'safety',
    isFinalOnceFailed: true,
    reads: ['strangers-refused'],

    check(history) {
      const faultEvents = history.events.filter(isFaultEvent);
      const comeNs = faultEvents.find(({ f }) => f === 'byzantine.strangers')?.time ?? Number.POSITIVE_INFINITY;
      const said = history.events.filter(isNodeEvent).filter(({ time, honest }) => honest && time > comeNs);
      const taken = said.find(({ event }) => event === 'epoch-closed');
      if (taken !== undefined) {
        return fail(`for ${taken.node}, slot ${field(taken, 'seat')} went to an unknown peer`, [{ ...taken }]);
      }
      const approved = said.find(({ event }) => event === 'change-approved');
      if (approved !== undefined) {
        const reason = `${approved.node} counted an approval of validator ${field(approved, 'by')}, which gave none`;
        return fail(reason, [{ ...approved }]);
      }
      const gone = faultEvents.filter(({ f }) => f === 'byzantine.strangers-gone');
      const heard = gone.find((faultEvent) => Number(field(faultEvent, 'letIn')) > 0);
      if (heard !== undefined) {
        return fail(`${field(heard, 'node')} treated an unknown peer as a member`, [{ ...heard }]);
      }
      return injectionWindows(history, 'strangers', 'byzantine.strangers-gone').length > 0
        ? pass(gone.map(({ value }) => value as Record<string, never>))
        : inconclusive('no node refused an unknown peer');
    },
  };
}
