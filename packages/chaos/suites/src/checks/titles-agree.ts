import { type Checker, FINAL_READS, fail, inconclusive, operations, pass } from '@qflow/checkers';
import { linesOf, nodeOf } from './operation-lines.ts';

/** Reads the final operations `title` of the workload `documents`. */
export function titlesAgree(): Checker {
  return {
    name: 'titles-agree',
    meaning: 'In the end all nodes show the same value for a field that they changed at the same time.',
    category: 'safety',
    advice:
      'The replicas resolved a conflict in different ways. Check that all nodes use the same rule. A merge has to give the same state for any order of the updates.',

    check(history) {
      const reads = operations(history).filter(
        ({ f, outcome, phase }) => f === 'title' && outcome === 'ok' && phase === FINAL_READS,
      );
      let compared = 0;
      for (const read of reads) {
        const first = reads.find(({ key }) => key === read.key)!;
        if (first.result !== read.result) {
          const [one, other] = [first, read].map((each) => `${nodeOf(each)} shows ${JSON.stringify(each.result)}`);
          return fail(`${one} as the title of ${read.key}, and ${other}`, linesOf(first, read));
        }
        if (nodeOf(first) !== nodeOf(read)) compared += 1;
      }
      return compared > 0 ? pass([{ compared }]) : inconclusive('no title was read at two nodes in the end');
    },
  };
}
