import { type Checker, fail, inconclusive, linesOf, operations, pass } from '@qflow/checkers';
import { mayBeGone } from '@qflow/suites';

/** Reads operations `add`, `remove` and `entries`, and the fault events that empty a disk. */
export function readsOwnWrites(): Checker {
  return {
    name: 'reads-own-writes',
    meaning:
      'A node shows the changes of documents that it has acknowledged, also after a crash and before any peer could remind it.',
    category: 'safety',

    check(history) {
      const all = operations(history);
      const removed = new Set(
        all.flatMap(({ f, outcome, value }) => (f === 'remove' && outcome !== 'fail' ? [value] : [])),
      );
      const owed = all
        .filter(({ f, outcome, value }) => outcome === 'ok' && (f === 'remove' || (f === 'add' && !removed.has(value))))
        .filter((change) => !mayBeGone(history, change));
      let judged = 0;
      for (const read of all.filter(({ f, outcome }) => f === 'entries' && outcome === 'ok')) {
        const { node } = read.completion!;
        const shown = new Set(read.result as readonly unknown[]);
        for (const change of owed) {
          const { key, completion, f, value } = change;
          if (key !== read.key || completion!.node !== node || completion!.index > read.invocation.index) continue;
          judged += 1;
          if (shown.has(value) === (f === 'add')) continue;
          const what =
            f === 'add'
              ? `does not show ${value} of ${key}, which it added`
              : `shows ${value} of ${key}, which it took away`;
          return fail(`${node} ${what}`, [...linesOf(change), ...linesOf(read)]);
        }
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive('no node was read after it had changed a document');
    },
  };
}
