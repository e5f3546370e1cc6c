import type { NodeEvent } from '@qflow/checkers';
import type { Cluster, ClusterNode, ExtensionHost, Outcome, PlannedOperation } from '@qflow/core';
import { fillAndEmpty, type StoreCycle } from './store-cycle.ts';

/** The fault events that hold the responses to an operator's requests. */
export const operatorEvents = { removedMember: 'operator.probe-removed', storeCycle: 'operator.fill-store' } as const;

export type RemovedMember = {
  readonly node: string;
  readonly isReady: boolean;
  readonly responses: readonly {
    readonly write: string;
    readonly type: Outcome['type'];
    readonly error: string;
    readonly code: string | null;
  }[];
};

/** An operator's own requests. They stay out of the workload's history, whose checks know only its keys. */
export interface OperatorControl {
  /** Sends each kind of write to a node once it knows of its removal. Until then it cannot tell that from a partition. */
  probeRemoved(node: ClusterNode, cluster: Pick<Cluster, 'observe'>): Promise<void>;
  fillAndEmpty(nodes: readonly ClusterNode[], maxFiles: number): Promise<StoreCycle>;
}

const WITHIN_MS = 5_000;
const POLL_MS = 50;

const writes: Readonly<Record<string, PlannedOperation>> = {
  document: { f: 'add', key: 'to-removed', value: 'entry' },
  broadcast: { f: 'publish', value: 'to-removed' },
  block: { f: 'put-block', key: 'to-removed/16', value: null },
  register: { f: 'write-at-node', key: 'to-removed', value: '1' },
};

export function operatorControl({ client, clock, history }: ExtensionHost) {
  const removed = new Set<string>();

  async function send(node: ClusterNode, operation: PlannedOperation): Promise<Outcome> {
    const operator = client(node);
    return operator.apply(operation, WITHIN_MS).finally(() => operator.close());
  }

  const control: OperatorControl = {
    async probeRemoved(node, cluster) {
      const endNs = clock.nowNs() + WITHIN_MS * 1e6;
      while (!removed.has(node.name) && clock.nowNs() < endNs) await clock.sleep(POLL_MS);
      if (!removed.has(node.name)) return;
      const responses = await Promise.all(
        Object.entries(writes).map(async ([write, operation]) => {
          const outcome = await send(node, operation);
          const { error, code = null } = outcome.type === 'ok' ? { error: '' } : outcome;
          return { write, type: outcome.type, error, code };
        }),
      );
      const isReady = (await cluster.observe(WITHIN_MS))[node.index]?.ready === true;
      const value: RemovedMember = { node: node.name, isReady, responses };
      history.faultEvent({ f: operatorEvents.removedMember, phase: 'invoked', value });
    },

    async fillAndEmpty(nodes, maxFiles) {
      const value = await fillAndEmpty({ nodes, clock, send }, maxFiles);
      history.faultEvent({ f: operatorEvents.storeCycle, phase: 'invoked', value });
      return value;
    },
  };

  return {
    control,
    note({ node, event }: Pick<NodeEvent, 'node' | 'event'>): void {
      if (event === 'seat-lost') removed.add(node);
    },
    forget: (node: string): void => void removed.delete(node),
  };
}
