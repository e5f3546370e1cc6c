import type { Client } from '../../cluster/client.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { FaultRecord } from '../../result/result.ts';

interface Interval {
  readonly node: string;
  readonly state: 'paused' | 'dead';
  readonly fromNs: number;
  /** Requests that were both sent and served within it. */
  served: number;
}

/**
 * Counts the requests that a node serves while it is paused or dead. A fault's own verification opens a new connection, so it
 * misses a process that escaped the signal and serves the established ones.
 */
export class Downtime {
  readonly #cluster: Pick<Cluster, 'nodes' | 'clock'>;
  readonly #intervals: Interval[] = [];
  #open: readonly Interval[] = [];

  constructor(cluster: Pick<Cluster, 'nodes' | 'clock'>) {
    this.#cluster = cluster;
  }

  begin(node: string, state: Interval['state']): void {
    this.end(node);
    const interval = { node, state, fromNs: this.#cluster.clock.nowNs(), served: 0 };
    this.#intervals.push(interval);
    this.#open = [...this.#open, interval];
  }

  end(node: string): void {
    this.#open = this.#open.filter((interval) => interval.node !== node);
  }

  watched(client: Client): Client {
    return {
      close: () => client.close(),
      apply: async (operation, withinMs) => {
        const before = this.#open;
        const outcome = await client.apply(operation, withinMs);
        if (outcome.type !== 'ok') return outcome;
        const down = before.filter((interval) => this.#open.includes(interval));
        // A client that names no node may have turned to another, unless all are down.
        const areAllDown = down.length === this.#cluster.nodes.length;
        const server = down.find(({ node }) => node === outcome.node) ?? (areAllDown ? down[0] : undefined);
        if (server !== undefined) server.served += 1;
        return outcome;
      },
    };
  }

  /** The record, without its proof if a victim has served. @param startNs the zero of the record's times */
  checked(fault: FaultRecord, startNs: number): FaultRecord {
    const { nodes, injectedAtMs, healedAtMs, proof } = fault;
    if (injectedAtMs === null || !proof.proved) return fault;
    const found = this.#intervals.find(({ node, fromNs, served }) => {
      const atMs = (fromNs - startNs) / 1e6;
      return served > 0 && nodes.includes(node) && atMs >= injectedAtMs && atMs <= (healedAtMs ?? atMs);
    });
    if (found === undefined) return fault;
    const requests = `${found.served} ${found.served === 1 ? 'request' : 'requests'}`;
    const reason = `${found.node} served ${requests} while it was ${found.state}, so a process was out of the fault's reach`;
    return { ...fault, proof: { proved: false, reason } };
  }
}
