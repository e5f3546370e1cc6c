import {
  type Checker,
  fail,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  linesOf,
  type NodeEvent,
  operations,
  pass,
} from '@qflow/checkers';
import { field } from '../field.ts';

/** After these a node may lack a block that it has acknowledged. */
const spoiling: ReadonlySet<string> = new Set(['disks.wipe', 'damage-blocks', 'byzantine.lie', 'seats.replace']);

/** Fewer than a third of the nodes may fail. */
const isScarce = (copies: NodeEvent): boolean =>
  (field(copies, 'at') as readonly string[]).length < Math.ceil(Number(field(copies, 'of')) / 3);

/** Reads operations `keep`, `pin`, `unpin` and `fetch`, node events `block-damaged`, `copies` and `started`, and the fault events. */
export function keepsSoundBlocks(): Checker {
  return {
    name: 'keeps-sound-blocks',
    meaning:
      'While every disk has what it was given, no node calls a block damaged, acknowledges one with too few copies, or denies it later.',
    category: 'safety',

    check(history) {
      const untilIndex = history.events.find((one) => isFaultEvent(one) && spoiling.has(one.f))?.index ?? Infinity;
      const said = history.events.filter(isNodeEvent);
      // Whoever starts again may find a file that it had not written to its end.
      const isFirstLife = ({ node, index }: NodeEvent): boolean =>
        said.filter((one) => one.event === 'started' && one.node === node && one.index < index).length < 2;
      const complaint = said.find((one) => one.event === 'block-damaged' && one.index < untilIndex && isFirstLife(one));
      if (complaint !== undefined) {
        return fail(`${complaint.node} gave up its sound copy of ${field(complaint, 'cid')}`, [{ ...complaint }]);
      }
      const scarce = said.find((one) => one.event === 'copies' && one.index < untilIndex && isScarce(one));
      if (scarce !== undefined) {
        const holders = (field(scarce, 'at') as readonly string[]).join(', ') || 'no node';
        return fail(`${field(scarce, 'key')} was acknowledged while it lay at ${holders} alone`, [{ ...scarce }]);
      }
      const all = operations(history);
      const unpinned = new Set(all.flatMap(({ f, key }) => (f === 'unpin' ? [key] : [])));
      const kept = all.filter(
        ({ f, outcome, key }) => (f === 'keep' || f === 'pin') && outcome === 'ok' && !unpinned.has(key),
      );
      let judged = 0;
      for (const read of all.filter(({ f, outcome }) => f === 'fetch' && outcome === 'ok')) {
        const keep = kept.find(({ key, completion }) => key === read.key && completion!.index < read.invocation.index);
        if (keep === undefined || read.completion!.index > untilIndex) continue;
        judged += 1;
        if (read.result !== null) continue;
        return fail(`${read.completion!.node} says that there is no ${read.key}`, [...linesOf(keep), ...linesOf(read)]);
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive('no acknowledged block was read before a disk was spoiled');
    },
  };
}
