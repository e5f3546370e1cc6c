import { type Checker, fail, inconclusive, linesOf, operations, pass } from '@qflow/checkers';
import { FORGED } from '../codes.ts';

/** Reads all operations. A client that finds a proof wrong leaves the outcome open, with an error that begins with `forged answer`. */
export function answersProved(): Checker {
  return {
    name: 'answers-proved',
    meaning: 'Every answer comes with a proof that holds.',
    category: 'safety',
    isFinalOnceFailed: true,

    check(history) {
      const all = operations(history);
      const forged = all.find(({ completion }) => completion?.code === FORGED);
      if (forged !== undefined) return fail(`a client got a ${forged.completion!.error}`, linesOf(forged));
      return all.some(({ outcome }) => outcome === 'ok') ? pass() : inconclusive('nobody was answered');
    },
  };
}
