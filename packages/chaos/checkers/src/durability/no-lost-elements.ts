import type { Checker } from '../checker.ts';
import { byKey, linesOf, type Operation, operations } from '../history/operations.ts';
import { fail, inconclusive, pass, type Verdict } from '../verdict.ts';
import { lostWriteAdvice } from './advice.ts';
import { lossEvidence, sizeOfLoss } from './loss.ts';
import { FINAL_READS } from './no-lost-writes.ts';

/**
 * Every element whose addition was acknowledged is in the set when all is over.
 *
 * Reads sets: `add` of distinct elements, `read` of the whole; those reads count that were made in the phase
 * `final-reads`. An element that some nodes have and others lack is not lost, and not shown to be safe either.
 */
export function noLostElements(): Checker {
  return {
    name: 'no-lost-elements',
    meaning: 'Every element whose addition was acknowledged is in the set when all is over.',
    category: 'durability',
    advice: lostWriteAdvice,

    check(history) {
      let judged = 0;
      let open: Verdict | undefined;
      for (const [, ofKey] of byKey(operations(history))) {
        const added = ofKey.filter(({ f, outcome }) => f === 'add' && outcome === 'ok');
        if (added.length === 0) continue;
        const reads = ofKey.filter(
          ({ f, outcome, phase }) => f === 'read' && outcome === 'ok' && phase === FINAL_READS,
        );
        if (reads.length === 0) {
          const error = ofKey.findLast(({ f, phase }) => f === 'read' && phase === FINAL_READS)?.completion?.error;
          return inconclusive(`no final read of the set completed${error === undefined ? '' : `: ${error}`}`);
        }

        const contents = reads.map(({ result }) => namesIn(result));
        const lost = added.filter(({ value }) => !contents.some((names) => names.has(JSON.stringify(value))));
        if (lost.length > 0) {
          const size = sizeOfLoss(
            history,
            lost.map((operation) => ({ operation, value: operation.value })),
            added.length,
          );
          return fail(size, [
            ...[lost[0]!, lost.at(-1)!, reads[0]!].flatMap(linesOf),
            lossEvidence(history, lost, added.length),
          ]);
        }
        open ??= lateIn(reads, contents, added);
        judged += added.length;
      }
      return open ?? (judged > 0 ? pass([{ elements: judged }]) : inconclusive('no addition was acknowledged'));
    },
  };
}

const namesIn = (result: Operation['result']): ReadonlySet<string> =>
  new Set(Array.isArray(result) ? result.map((one) => JSON.stringify(one)) : []);

function lateIn(
  reads: readonly Operation[],
  contents: readonly ReadonlySet<string>[],
  added: readonly Operation[],
): Verdict | undefined {
  for (const [place, names] of contents.entries()) {
    const missing = added.filter(({ value }) => !names.has(JSON.stringify(value))).length;
    const node = reads[place]?.completion?.node ?? 'a read';
    if (missing > 0) {
      return inconclusive(`${node} lacks ${missing} of ${added.length} acknowledged elements, which other nodes have`);
    }
  }
  return undefined;
}
