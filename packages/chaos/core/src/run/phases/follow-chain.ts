/**
 * Reads the chain of each honest node, block by block, and writes it into the history as that node's own events.
 *
 * A block becomes an event `finalized` with its height and digest, and each piece of evidence in it an event `accusation`. Blocks name nodes
 * by their keys, so each node is asked for its key before any fault: the event `signer`.
 */
import type { Client } from '../../cluster/client.ts';
import type { ClusterNode } from '../../cluster/cluster.ts';
import { serversOf } from '../../cluster/services.ts';
import type { Stage } from '../stage.ts';

/** The value of the operation `block`. */
export interface ChainBlock {
  readonly digest: string;
  /** The keys against which the block holds evidence. */
  readonly accused?: readonly string[] | undefined;
  /** The keys whose signatures it holds. */
  readonly signers?: readonly string[] | undefined;
}

const POLL_MS = 200;
const READ_WITHIN_MS = 2_000;
const CATCH_UP_WITHIN_MS = 15_000;

/** Resolves with the function that reads each chain to its end, and stops. Both throw where a chain cannot be read. */
export async function followChain(stage: Stage): Promise<() => Promise<void>> {
  const { cluster, history, cut, target } = stage;
  const clients = new Map(serversOf(cluster).map((node) => [node, cluster.client(node)]));
  const names = target.reports?.includes('signer') ? await namesByKey(clients) : new Map<string, string>();
  for (const [key, node] of names) {
    history.nodeEvent({ node, event: 'signer', value: { key }, honest: true, time: cluster.clock.nowNs() });
  }
  let endNs = Infinity;

  function record({ name: node }: ClusterNode, height: number, { digest, accused = [], signers }: ChainBlock): void {
    const common = { node, honest: true, time: cluster.clock.nowNs() };
    const signed = signers && { signers: signers.flatMap((key) => names.get(key) ?? []) };
    history.nodeEvent({ ...common, event: 'finalized', value: { height, digest, ...signed } });
    for (const key of new Set(accused)) {
      history.nodeEvent({ ...common, event: 'accusation', value: { height, key, accused: names.get(key) ?? null } });
    }
  }

  async function follow(node: ClusterNode, client: Client): Promise<void> {
    const isHonest = () => cluster.byzantine?.has(node.name) !== true;
    for (let height = 1; !cut.signal.aborted;) {
      const isLast = endNs < Infinity;
      const outcome = isHonest() ? await client.apply({ f: 'block', value: height }, READ_WITHIN_MS) : undefined;
      if (cut.signal.aborted) return;
      if (outcome?.type === 'ok' && outcome.value !== null && isHonest()) {
        record(node, height++, outcome.value as unknown as ChainBlock);
        if (cluster.clock.nowNs() > endNs)
          throw new Error(`the chain of ${node.name} grows faster than it can be read`);
      } else if (isLast) return;
      else await cluster.clock.sleep(POLL_MS, cut.signal);
    }
  }

  const following = Promise.all(
    [...clients].map(([node, client]) => follow(node, client).finally(() => client.close())),
  );
  following.catch(() => undefined);
  return async () => {
    endNs = cluster.clock.nowNs() + CATCH_UP_WITHIN_MS * 1e6;
    await following;
  };
}

async function namesByKey(clients: ReadonlyMap<ClusterNode, Client>): Promise<ReadonlyMap<string, string>> {
  const names = new Map<string, string>();
  for (const [{ name }, client] of clients) {
    const outcome = await client.apply({ f: 'signer', value: null }, READ_WITHIN_MS);
    if (outcome.type !== 'ok') throw new Error(`"signer" gave no key of ${name}: ${outcome.error}`);
    const other = names.get(String(outcome.value));
    if (other !== undefined) throw new Error(`"signer" gave ${other} and ${name} the same key, ${outcome.value}`);
    names.set(String(outcome.value), name);
  }
  return names;
}
