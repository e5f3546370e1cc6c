import {
  type Checker,
  FINAL_READS,
  fail,
  inconclusive,
  type Json,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { isKilledSince, mayBeGone } from './emptied-disks.ts';
import { linesOf, nodeOf } from './operation-lines.ts';

/** Reads operations `add` with one new entry, `remove` with one that is there, and `entries`, answered by a list of them, in the last phase. */
export function documentsMerged(): Checker {
  return {
    name: 'documents-merged',
    meaning: 'In the end every node shows every acknowledged change of every document, and nothing else.',
    category: 'durability',
    advice: 'Have the nodes exchange missing changes after a partition, and keep the changes of both sides.',

    check(history) {
      const all = operations(history);
      const added = all.filter(({ f }) => f === 'add');
      const acknowledged = added.filter(({ outcome }) => outcome === 'ok');
      const possible = new Map(added.map((add) => [place(add.key, add.value), add]));

      for (const read of all.filter(({ f, outcome }) => f === 'entries' && outcome === 'ok')) {
        for (const entry of entriesOf(read)) {
          const add = possible.get(place(read.key, entry));
          if (add?.outcome === 'ok' || add?.outcome === 'info') continue;
          const whence = add === undefined ? 'which nobody added' : 'whose addition was refused';
          return fail(`${nodeOf(read)} has ${JSON.stringify(entry)} in ${read.key}, ${whence}`, linesOf(read, add));
        }
      }

      const finalReads = all.filter(({ f, outcome, phase }) => {
        return f === 'entries' && outcome === 'ok' && phase === FINAL_READS;
      });
      const removals = all.filter(({ f, outcome }) => f === 'remove' && outcome !== 'fail');
      const removed = new Map(removals.map((removal) => [place(removal.key, removal.value), removal]));
      for (const read of finalReads) {
        const back = entriesOf(read)
          .map((entry) => removed.get(place(read.key, entry)))
          .find((removal) => removal?.outcome === 'ok' && !mayBeGone(history, removal));
        if (back === undefined) continue;
        const what = `${JSON.stringify(back.value)} in ${read.key}, which ${nodeOf(back)} had taken away`;
        return fail(`${nodeOf(read)} has ${what}`, linesOf(back, read));
      }
      // An entry goes with the disk of the node that acknowledged it, unless another node has kept it. That one syncs it a moment later.
      const shown = new Set(
        all
          .filter((read) => read.f === 'entries' && read.outcome === 'ok')
          .filter((read) => !mayBeGone(history, read) && !isKilledSince(history, read))
          .flatMap((read) => entriesOf(read).map((entry) => place(read.key, entry))),
      );
      const owed = acknowledged.filter((add) => {
        const name = place(add.key, add.value);
        return !removed.has(name) && (shown.has(name) || !mayBeGone(history, add));
      });
      for (const read of finalReads) {
        const present = new Set(entriesOf(read).map((entry) => JSON.stringify(entry)));
        const lost = owed.filter(({ key, value }) => key === read.key && !present.has(JSON.stringify(value)));
        if (lost.length === 0) continue;
        const nodes = [...new Set(lost.map(nodeOf))].sort().join(', ');
        return fail(
          `${nodeOf(read)} lacks ${lost.length} entries of ${read.key} that were acknowledged, by ${nodes}`,
          linesOf(read, lost[0]),
        );
      }
      for (const read of finalReads) {
        const first = finalReads.find(({ key }) => key === read.key)!;
        if (JSON.stringify(first.result) === JSON.stringify(read.result)) continue;
        return fail(`${nodeOf(first)} and ${nodeOf(read)} have different entries in ${read.key}`, linesOf(first, read));
      }
      if (acknowledged.length === 0) return inconclusive('no entry was added');
      const documents = new Set(acknowledged.map(({ key }) => key));
      const unread = [...documents].filter((key) => !finalReads.some((read) => read.key === key));
      if (unread.length > 0) return inconclusive(`no final read completed for ${unread.join(', ')}`);
      return pass([{ added: acknowledged.length, documents: documents.size, finalReads: finalReads.length }]);
    },
  };
}

const place = (key: string | undefined, entry: Json): string => JSON.stringify([key ?? null, entry]);
const entriesOf = ({ result }: Operation): readonly Json[] => (Array.isArray(result) ? result : []);
