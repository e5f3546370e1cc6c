import { type Checker, fail, inconclusive, isDeed, linesOf, type Operation, operations, pass } from '@qflow/checkers';

/**
 * A node goes on showing what it has shown of a document, until somebody removes or replaces that.
 *
 * These are monotonic reads. A node that was stopped in between may have lost what it had not synced. Reads operations `entries`, `remove` and `title`, and the
 * deeds `processes.restart`.
 */
export function readsGoForward(): Checker {
  return {
    name: 'reads-go-forward',
    isFinalOnceFailed: true,

    check(history) {
      const all = operations(history);
      const removed = new Set(all.flatMap(({ f, value }) => (f === 'remove' ? [value] : [])));
      const starts = history.events.filter(isDeed).filter(({ f }) => f === 'processes.restart');
      const isOneLife = (first: Operation, second: Operation): boolean =>
        !starts.some(({ index, value }) => {
          const isHere = (value as { readonly node?: unknown } | null)?.node === second.completion!.node;
          return isHere && index > first.invocation.index && index < second.completion!.index;
        });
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
