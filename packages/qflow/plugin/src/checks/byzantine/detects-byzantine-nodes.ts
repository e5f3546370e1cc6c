import { type Checker, type Evidence, fail, inconclusive, isNodeEvent, type NodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';
import { accusedBy, accusing } from './accuses-only-byzantine.ts';

/** Of so many lies some are noticed: a bad share is looked at only where it is needed, and a view may be over before. */
const leastTold = 30;

/**
 * Reads node events `lied` `{to, shows}` of Byzantine nodes, where `shows` is `when-compared` or `when-combined`; and what
 * honest nodes say of them: `evidence` and `bad-message`.
 */
export function detectsByzantineNodes(): Checker {
  return {
    name: 'liars-found-out',
    meaning: 'Some honest node accuses each node that contradicts itself or spoils signatures.',
    category: 'safety',
    reads: ['lied', ...Object.keys(accusing)],

    check({ events }) {
      const said = events.filter(isNodeEvent);
      const byzantineNodes = new Map<string, { readonly lie: NodeEvent; told: number; accused: number }>();
      for (const lie of said) {
        if (lie.event !== 'lied' || !showing.has(field(lie, 'shows'))) continue;
        const byzantineNode = byzantineNodes.get(lie.node) ?? { lie, told: 0, accused: 0 };
        byzantineNodes.set(lie.node, byzantineNode);
        byzantineNode.told += 1;
      }
      for (const event of said) {
        const byzantineNode = event.honest ? byzantineNodes.get(accusedBy(event) ?? '') : undefined;
        if (byzantineNode !== undefined) byzantineNode.accused += 1;
      }

      for (const [node, { lie, told, accused }] of byzantineNodes) {
        if (told < leastTold || accused > 0) continue;
        return fail(`of ${told} lies of ${node} that show, none was ever noticed`, [{ ...lie }]);
      }
      // The stored key `liar` names a Byzantine node.
      const evidence: Evidence[] = [...byzantineNodes].map(([node, { told, accused }]) => ({
        liar: node,
        told,
        accused,
      }));
      return evidence.length > 0 && [...byzantineNodes.values()].every(({ accused }) => accused > 0)
        ? pass(evidence)
        : inconclusive(`nobody was accused, or told ${leastTold} lies that show`);
    },
  };
}

const showing: ReadonlySet<unknown> = new Set(['when-compared', 'when-combined']);
