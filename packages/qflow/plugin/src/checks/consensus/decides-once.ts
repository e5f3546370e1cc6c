import { type Checker, fail, inconclusive, isNodeEvent, type Json, type NodeEvent, pass } from '@qflow/checkers';

/**
 * Once a node has lied, it may have proposed anything. Reads node events `{event: 'proposed', value: {digest}}`,
 * `{event: 'finalized', value: {height, digest}}`, and `started`, with which a life begins.
 */
export function decidesOnce(): Checker {
  return {
    name: 'decides-once',
    meaning: 'Nodes make final only what was proposed, each height once, and never go back.',
    category: 'safety',
    reads: ['proposed', 'finalized', 'started'],

    check(history) {
      const events = history.events.filter(isNodeEvent);
      const proposed = new Set(events.filter(({ event }) => event === 'proposed').map((one) => field(one, 'digest')));
      const honest = events.filter((one) => one.honest && (one.event === 'finalized' || one.event === 'started'));
      const decisions = honest.filter(({ event }) => event === 'finalized');

      const lied = events.find((one) => !one.honest)?.time ?? Number.POSITIVE_INFINITY;
      const strange = decisions.find((one) => one.time < lied && !proposed.has(field(one, 'digest')));
      if (strange !== undefined) {
        const height = field(strange, 'height');
        return fail(`${strange.node} made a block final at height ${height} that nobody had proposed`, [
          { ...strange },
        ]);
      }
      for (const node of new Set(decisions.map((one) => one.node))) {
        const said = honest.filter((one) => one.node === node);
        const place = said.findIndex((one, at) => goesBack(said[at - 1], one, said[at + 1]));
        if (place < 0) continue;
        const [before, again] = [said[place - 1]!, said[place]!];
        return fail(`${node} made height ${field(again, 'height')} final after ${field(before, 'height')}`, [
          { ...before },
          { ...again },
        ]);
      }
      return decisions.length > 0
        ? pass([{ decisions: decisions.length }])
        : inconclusive('no node made anything final');
    },
  };
}

/**
 * Not where a life begins: a node that takes up its snapshot says so right before it says that it has started. Nor where an epoch
 * does, which goes on from a block of the one before.
 */
function goesBack(before: NodeEvent | undefined, event: NodeEvent, after: NodeEvent | undefined): boolean {
  if (before?.event !== 'finalized' || event.event !== 'finalized' || after?.event === 'started') return false;
  if (Number(field(event, 'epoch') ?? 0) > Number(field(before, 'epoch') ?? 0)) return false;
  return !(Number(field(event, 'height')) > Number(field(before, 'height')));
}

const field = ({ value }: NodeEvent, name: string): Json | undefined =>
  (value as Readonly<Record<string, Json>> | null)?.[name];
