import {
  type Checker,
  type Evidence,
  fail,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  type NodeEvent,
  pass,
} from '@qflow/checkers';
import { field } from '../field.ts';

/** Events that accuse a node, and the field with its index. */
export const accusing: Readonly<Record<string, string>> = {
  'bad-message': 'from',
  evidence: 'accused',
  'bad-chunk': 'peer',
  'bad-block': 'from',
  'seat-quarantined': 'seat',
};

export interface AccusesOnlyByzantineOptions {
  /** The Byzantine nodes do nothing that anybody could prove: that nobody accuses them is as it should be. */
  readonly isQuiet?: boolean;
}

/** The name of the node that an event accuses; null when it accuses nobody. */
export function accusedBy(event: NodeEvent): string | null {
  const name = accusing[event.event];
  return name === undefined ? null : `n${Number(field(event, name)) + 1}`;
}

/** Reads fault events `byzantine.lie` `{node}`, and node events `bad-message`, `evidence`, `bad-chunk`, `bad-block` and `seat-quarantined`. */
export function accusesOnlyByzantine({ isQuiet = false }: AccusesOnlyByzantineOptions = {}): Checker {
  return {
    name: 'no-false-accusation',
    meaning: 'Honest nodes accuse only nodes that lie, or that have lied before.',
    category: 'safety',
    // One that votes and accuses nobody has accused nobody: one that says nothing at all may have.
    reads: ['vote', ...Object.keys(accusing)],

    check({ events }) {
      const byzantineNodes = new Map<unknown, number>();
      for (const faultEvent of events.filter(isFaultEvent)) {
        const { node } = (faultEvent.value ?? {}) as { readonly node?: unknown };
        // Told before it was written down: by how much, nobody can tell.
        if (faultEvent.f === 'byzantine.lie' && !byzantineNodes.has(node))
          byzantineNodes.set(node, faultEvent.time - toldBeforeMs * 1e6);
      }
      const said = events.filter(isNodeEvent);
      // Whoever gave out false results has them still when it is honest again, and finds those of others wrong.
      const fooled = new Set(said.filter(({ event }) => event === 'lied').map(executionAt));
      const accusations = said.filter((event) => {
        return (
          event.honest && accusedBy(event) !== null && (!isAboutExecution(event) || !fooled.has(executionAt(event)))
        );
      });

      const wrong = accusations.find(
        (event) => event.time < (byzantineNodes.get(accusedBy(event)) ?? Number.POSITIVE_INFINITY),
      );
      if (wrong !== undefined)
        return fail(`${wrong.node} accuses ${accusedBy(wrong)}, which is honest`, [{ ...wrong }]);

      const counts = new Map<string, number>();
      for (const event of accusations) {
        const who = `${accusedBy(event)} by ${event.node}`;
        counts.set(who, (counts.get(who) ?? 0) + 1);
      }
      const evidence: Evidence[] = [...counts].map(([who, count]) => ({ accused: who, count }));
      return isQuiet || accusations.length > 0 ? pass(evidence) : inconclusive('nobody accused anybody');
    },
  };
}

const isAboutExecution = (event: NodeEvent): boolean => field(event, 'execution') !== undefined;
/** What a node is about, where it speaks of an execution of a flow. */
const executionAt = (event: NodeEvent): string => `${event.node} ${field(event, 'execution')}`;

/** How long before its fault event is written down a node may have begun to lie. */
const toldBeforeMs = 1_000;
