import {
  type Checker,
  FINAL_READS,
  fail,
  type History,
  inconclusive,
  linesOf,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { partitionsOf } from '@qflow/core';
import { mayBeGone } from './emptied-disks.ts';

/**
 * Of titles that nodes gave a document at the same time any may stay. Whoever renames a document at a node replaces
 * every title that was acknowledged there before, whatever its clock says. Reads operations `rename`, each with one
 * new title, and `title`, and the fault events of a `partition`, on both sides of which one document has to have been
 * renamed.
 */
export function replacedForGood(onlyInTheEnd = false): Checker {
  return {
    name: 'replaced-for-good',
    meaning: 'A value that an acknowledged change has replaced never comes back.',
    category: 'safety',
    promise: 'consistency',
    // Eventual consistency promises nothing of a replica to which changes are still on their way.
    relaxedTo: ({ consistency }) => replacedForGood(consistency === 'eventual'),
    advice:
      'An older value won a conflict, or a replaced one came back (promises.consistency). Check the rule of conflict resolution: a change has to replace all that its node had seen, whatever the wall clocks say.',

    check(history) {
      const all = operations(history);
      const renames = all.filter(({ f }) => f === 'rename');
      const acknowledged = renames.filter(({ outcome }) => outcome === 'ok');
      const reads = all.filter(({ f, outcome }) => f === 'title' && outcome === 'ok');

      for (const read of reads) {
        const isFinal = read.phase === FINAL_READS;
        if (onlyInTheEnd && !isFinal) continue;
        // Others may not have heard of it yet, before the end.
        const known = acknowledged.filter(({ key, completion }) => {
          const isHere = completion!.node === read.completion!.node && completion!.index < read.invocation.index;
          return key === read.key && (isFinal || isHere);
        });
        const shown = renames.find(({ key, value, outcome }) => {
          return key === read.key && value === read.result && outcome !== 'fail';
        });
        const where = `${read.completion!.node} shows ${JSON.stringify(read.result)} as the title of ${read.key}`;
        const isNamed = known.some((rename) => !mayBeGone(history, rename));
        if (shown === undefined && (read.result !== null || isNamed)) {
          const why = read.result === null ? 'although it had acknowledged one' : 'which nobody gave it';
          return fail(`${where}, ${why}`, linesOf(read));
        }
        // A node that has lost its disk since may have lost the later title, or given it before it had the earlier one again.
        const isKept = shown !== undefined && !mayBeGone(history, shown);
        const later = isKept ? known.find((rename) => hasReplaced(rename, shown)) : undefined;
        if (later !== undefined) {
          return fail(
            `${where}, which ${later.completion!.node} had replaced by ${JSON.stringify(later.value)}`,
            [shown!, later, read].flatMap(linesOf),
          );
        }
      }
      const finalReads = reads.filter(({ phase }) => phase === FINAL_READS).length;
      if (finalReads === 0) return inconclusive('no title was read in the end');
      const conflicts = conflictsIn(history, acknowledged);
      return conflicts > 0
        ? pass([{ renamed: acknowledged.length, conflicts, finalReads }])
        : inconclusive('no document was renamed on both sides of a partition');
    },
  };
}

/** Both at one node, the first acknowledged before the second was asked for. */
const hasReplaced = (later: Operation, { completion, outcome }: Operation): boolean =>
  outcome === 'ok' && later.completion!.node === completion!.node && later.invocation.index > completion!.index;

/** Documents that were renamed on both sides of a partition, counted for each. */
function conflictsIn(history: History, acknowledged: readonly Operation[]): number {
  return partitionsOf(history).reduce((count, { harmed, fromIndex, toIndex }) => {
    const within = acknowledged.filter(
      ({ invocation, completion }) => invocation.index > fromIndex && completion!.index < toIndex,
    );
    const renamedBy = (isAside: boolean) =>
      new Set(within.filter(({ completion }) => harmed.has(completion!.node ?? '') === isAside).map(({ key }) => key));
    const others = renamedBy(false);
    return count + [...renamedBy(true)].filter((key) => others.has(key)).length;
  }, 0);
}
