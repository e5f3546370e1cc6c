import {
  type Checker,
  fail,
  inconclusive,
  isNodeEvent,
  linesOf,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';

/**
 * These are monotonic reads. A node that was stopped in between may have lost what it had not synced. Reads operations `entries`, `remove` and `title`, and the
 * node events `started`.
 */
export function readsGoForward(): Checker {
  return {
    name: 'reads-go-forward',
    meaning: 'A node goes on showing what it has shown of a document, until somebody removes or replaces that.',
    category: 'safety',
    isFinalOnceFailed: true,
    reads: ['started'],

    check(history) {
      const all = operations(history);
      const removed = new Set(all.flatMap(({ f, value }) => (f === 'remove' ? [value] : [])));
      const starts = history.events.filter(isNodeEvent).filter(({ event }) => event === 'started');
      const isOneLife = ({ invocation }: Operation, { completion }: Operation): boolean =>
        !starts.some(
          ({ node, index }) => node === completion!.node && index > invocation.index && index < completion!.index,
        );
      const latest = new Map<string, Operation>();
      let judged = 0;
      for (const read of all.filter(({ f, outcome }) => (f === 'entries' || f === 'title') && outcome === 'ok')) {
        const { node } = read.completion!;
        const name = JSON.stringify([node, read.key, read.f]);
        const before = latest.get(name);
        latest.set(name, read);
        if (before === undefined || before.completedAt >= read.invokedAt || !isOneLife(before, read)) continue;
        judged += 1;
        const gone = shownBy(before).find((one) => !removed.has(one) && !shownBy(read).includes(one));
        if (gone === undefined) continue;
        return fail(`${node} shows ${gone} of ${read.key} no more`, [...linesOf(before), ...linesOf(read)]);
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive('no node was read twice in one life');
    },
  };
}

/** One title replaces another, and nobody takes it away. */
const shownBy = ({ f, result }: Operation): readonly string[] =>
  f === 'entries' ? (result as readonly string[]) : result === null ? [] : ['a title'];
