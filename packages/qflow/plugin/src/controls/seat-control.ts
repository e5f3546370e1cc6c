import type { Cluster, ClusterNode, HistoryRecorder } from '@qflow/core';
import { seatsReplaced } from '../capabilities/seats-replaced.ts';
import type { SeatControl } from './controls.ts';

const replacedWithinMs = 10_000;

/** Asks the system itself, through a client at another node. */
export function seatControl(
  { nodes, client }: Pick<Cluster, 'nodes' | 'client'>,
  history: Pick<HistoryRecorder, 'faultEvent'>,
): SeatControl {
  /** One seat changes at a time. */
  let replacing: Promise<unknown> = Promise.resolve();

  async function replace(node: ClusterNode): Promise<void> {
    const operator = client(nodes[(node.index + 1) % nodes.length]!);
    history.faultEvent({ f: seatsReplaced.name, value: { node: node.name }, phase: 'invoked' });
    const outcome = await operator.apply({ f: 'replace', key: node.name, value: node.index }, replacedWithinMs);
    operator.close();
    if (outcome.type !== 'ok') {
      throw new Error(`${node.name} could not be replaced: ${outcome.error}`);
    }
  }

  return {
    replace(node) {
      const replaced = replacing.then(() => replace(node));
      replacing = replaced.catch(() => undefined);
      return replaced;
    },
    async readmit(asked) {
      const operator = client(asked);
      // Whoever could not be heard is asked again by whoever needs it.
      await operator.apply({ f: 'release-seats', value: null }, replacedWithinMs);
      operator.close();
    },
  };
}
