import {
  type Checker,
  fail,
  inconclusive,
  isNodeEvent,
  linesOf,
  type NodeEvent,
  operations,
  pass,
} from '@qflow/checkers';
import { field } from '../field.ts';
import { withBareQuorum } from './bare-quorum.ts';

/**
 * Reads the fault events, all operations, and node events `standing` with `{documents, delivered, blocks, of}`. It judges those that were
 * written `withinMs` after the last fault event and the last request.
 */
export function livingAgree({ withinMs }: { readonly withinMs: number }): Checker {
  return {
    name: 'living-agree',
    meaning:
      'While some nodes stay dead, the others come to the same documents and events, and make up for the copies of blocks.',
    category: 'safety',

    check(history) {
      const all = operations(history);
      const spans = withBareQuorum(history);
      const isLate = ({ time }: NodeEvent): boolean =>
        spans.some(({ fromNs, toNs }) => fromNs + withinMs * 1e6 <= time && time < toNs) &&
        all.every(({ invocation }) => invocation.time > time || invocation.time + withinMs * 1e6 <= time);
      const looks = history.events.filter(isNodeEvent).filter((one) => one.event === 'standing' && isLate(one));
      const living = looks.filter(({ time }) => time === looks.at(-1)?.time);
      const [first] = living;
      if (first === undefined) return inconclusive('no node stayed dead for long while nobody asked for anything');

      for (const what of ['documents', 'delivered']) {
        const other = living.find((one) => field(one, what) === null || field(one, what) !== field(first, what));
        if (other === undefined) continue;
        const why = `the running nodes differ in their ${what === 'documents' ? what : 'broadcast events'}: ${living.map((one) => `${one.node} ${field(one, what)}`).join(', ')}`;
        return fail(why, [{ ...first }, { ...other }]);
      }
      // Fewer than a third of the nodes may fail.
      const needed = Math.ceil(Number(field(first, 'of')) / 3);
      for (const keep of all.filter(
        (one) => one.f === 'keep' && one.outcome === 'ok' && one.completion!.time < first.time,
      )) {
        const holders = living.filter((one) => (field(one, 'blocks') as readonly unknown[]).includes(keep.result));
        if (holders.length >= needed) continue;
        return fail(`${keep.key} needs ${needed} copies, and the living nodes have ${holders.length}`, linesOf(keep));
      }
      return pass([{ living: living.length }]);
    },
  };
}
