import { type Checker, fail, inconclusive, operations, pass } from '@qflow/checkers';
import { flowSteps } from '../../workloads/marking-flow.ts';

/**
 * Each step adds the mark of its execution and its own name, which
 * the check works out again from what was asked for. Reads operations `start` with `{mark, log}` and `read` of the workload `flows`.
 */
export function trueResults(): Checker {
  return {
    name: 'true-results',
    meaning: 'The logs hold what the steps of flows truly come to.',
    category: 'safety',
    isFinalOnceFailed: true,

    check(history) {
      const all = operations(history);
      const due = new Set(
        all
          .filter(({ f, outcome }) => f === 'start' && outcome !== 'fail')
          .flatMap(({ value }) => {
            const { mark, log } = value as { readonly mark: string; readonly log: string };
            return flowSteps.map((step) => `${log} ${mark}.${step}`);
          }),
      );
      let judged = 0;
      for (const read of all.filter(({ f, outcome, result }) => f === 'read' && outcome === 'ok' && result !== null)) {
        for (const mark of String(read.result).split(' ')) {
          // Events come in an order that nobody can work out.
          if (mark === '' || mark.includes('<')) continue;
          judged += 1;
          if (due.has(`${read.key} ${mark}`)) continue;
          return fail(`"${mark}" stands in "${read.key}", and no step that was asked for comes to that`, [
            { ...read.invocation },
            { ...read.completion },
          ]);
        }
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive('no flow left anything behind');
    },
  };
}
