import { type Checker, FINAL_READS, fail, inconclusive, type Operation, operations, pass } from '@qflow/checkers';
import { linesOf, nodeOf } from './operation-lines.ts';

/**
 * Reads operations `keep`, and `fetch`, answered by `right`, `wrong`, or null where there is no such block. Meanwhile a
 * node may say that it reaches no holder. It may not say that a block is lost: no harm here takes all copies of one.
 */
export function blocksTrue(): Checker {
  return {
    name: 'blocks-true',
    meaning:
      'Every read of a block returns the right bytes. In the end every node gives every block that was acknowledged.',
    category: 'safety',
    advice:
      'Content was lost or altered. Check that a block is pinned on enough nodes before it is acknowledged, that reads verify its hash, and that nodes dial their peers again after a fault.',
    isFinalOnceFailed: true,

    check(history) {
      const all = operations(history);
      const kept = new Map<string | undefined, Operation>();
      for (const one of all) {
        if (one.f === 'keep' && one.outcome === 'ok' && !kept.has(one.key)) kept.set(one.key, one);
      }
      const reads = all.filter(({ f }) => f === 'fetch');
      const wrong = reads.find(({ outcome, result }) => outcome === 'ok' && result === 'wrong');
      if (wrong !== undefined) return fail(`${nodeOf(wrong)} gave other bytes for ${wrong.key}`, linesOf(wrong));

      const lost = reads.find((read) => {
        return read.completion?.code === 'lost' && isAfter(read, kept.get(read.key));
      });
      if (lost !== undefined) return fail(`${nodeOf(lost)} says that ${lost.key} is lost`, linesOf(lost));

      const last = reads.filter(({ phase }) => phase === FINAL_READS);
      const isRead = ({ outcome, result }: Operation): boolean => outcome === 'ok' && result === 'right';
      const nodes = [...new Set(last.map(nodeOf))].sort();
      for (const [key, keep] of kept) {
        for (const node of nodes) {
          const own = last.filter((read) => read.key === key && nodeOf(read) === node);
          if (own.length > 0 && !own.some(isRead)) {
            return fail(`${node} does not give ${key}, which was acknowledged`, linesOf(keep, own.at(-1)));
          }
        }
      }
      if (kept.size === 0) return inconclusive('no block was acknowledged');
      const unread = [...kept.keys()].filter((key) => !last.some((read) => read.key === key));
      if (unread.length > 0) return inconclusive(`nobody read ${unread.join(', ')} in the end`);
      return pass([{ blocks: kept.size, reads: reads.filter(isRead).length, nodes: nodes.length }]);
    },
  };
}

const isAfter = ({ invocation }: Operation, keep: Operation | undefined): boolean =>
  keep?.completion !== undefined && keep.completion.index < invocation.index;
