import { type Checker, type Evidence, fail, inconclusive, isNodeEvent, type NodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';

export interface QuarantinedWithinOptions {
  /** From the first lie of a node that shows when what it says is compared. */
  readonly withinMs: number;
}

/**
 * A pass says how many Byzantine nodes there were, how many of them came into quarantine, and how many honest nodes did. Reads node events
 * `lied` `{shows}` of Byzantine nodes, where `shows` is `when-compared`, and `seat-quarantined` `{seat}` of honest nodes.
 */
export function quarantinedWithin({ withinMs }: QuarantinedWithinOptions): Checker {
  return {
    name: 'quarantined-within',
    meaning: 'Each node that contradicts itself, or gives a false result, comes into quarantine in time.',
    category: 'liveness',
    timing: true,
    reads: ['lied', 'seat-quarantined'],

    check({ events }) {
      const said = events.filter(isNodeEvent);
      const lies = new Map<string, NodeEvent>();
      const quarantined = new Map<string, NodeEvent>();
      for (const event of said) {
        if (event.event === 'lied' && field(event, 'shows') === 'when-compared' && !lies.has(event.node)) {
          lies.set(event.node, event);
        }
        const seat = `n${Number(field(event, 'seat')) + 1}`;
        if (event.event === 'seat-quarantined' && event.honest && !quarantined.has(seat)) quarantined.set(seat, event);
      }
      if (lies.size === 0) return inconclusive('nobody contradicted itself');

      const evidence: Evidence[] = [];
      const endNs = said.at(-1)?.time ?? 0;
      for (const [byzantineNode, lie] of lies) {
        const found = quarantined.get(byzantineNode);
        const tookMs = ((found?.time ?? endNs) - lie.time) / 1e6;
        if (tookMs > withinMs) {
          const what = found === undefined ? `was not in quarantine after` : 'came into quarantine after';
          return fail(`${byzantineNode} ${what} ${tookMs.toFixed(0)} ms, allowed are ${withinMs} ms`, [{ ...lie }]);
        }
        if (found === undefined) return inconclusive(`${byzantineNode} lied for the first time at the very end`);
        evidence.push({ liar: byzantineNode, tookMs });
      }
      const honest = [...quarantined.keys()].filter((node) => !lies.has(node)).length;
      // The stored keys `liar` and `liars` name and count Byzantine nodes.
      return pass([{ liars: lies.size, quarantined: evidence.length, honestInQuarantine: honest }, ...evidence]);
    },
  };
}
