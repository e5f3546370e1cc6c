import type { Client, Cluster, PreparedTarget, Target } from '@qflow/core';
import type { Closing } from './close-in-reverse.ts';

/** Opens clients of the target, which are closed with the cluster. @param endpoints where clients reach each node now */
export function clientsOf(
  target: Target,
  prepared: PreparedTarget,
  closing: Closing,
  endpoints: () => readonly (string | null)[],
): Cluster['client'] {
  const clients: Client[] = [];
  closing.add('the clients', async () => {
    for (const client of clients) {
      client.close();
    }
  });
  return (node) => {
    if (prepared.client === undefined) {
      throw new Error(`The target "${target.name}" has no client`);
    }
    const client = prepared.client({ name: `client-${clients.length + 1}`, first: node.index, endpoints });
    clients.push(client);
    return client;
  };
}
