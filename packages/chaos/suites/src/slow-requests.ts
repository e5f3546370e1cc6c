import {
  type Client,
  control,
  describeSelection,
  type Extension,
  type ExtensionHost,
  type Fault,
  type FaultOptions,
  faultSchema,
  harmEach,
  type LastingHarm,
  leftOn,
  type Means,
} from '@qflow/core';
import * as z from 'zod';

/** More than most servers have workers, and fewer than the 100 connections that PostgreSQL and Consul allow. */
const count = z.int().min(1).max(1_000).default(64);

export const slowRequestsSchema = faultSchema('slow-requests', {
  /** The number of slow requests that are open at each node. */
  count,
});

export const requestsHeld = {
  name: 'requests.slow',
  command: "the target's slow request, sent again as soon as it ends",
  undone: 'close these connections; they end with this program',
  ends: 'requests.end',
  by: 'environment',
  level: z.strictObject({ count }),
  example: { count: 1 },
  left: (node) => `slow requests are open at ${node}`,
} as const satisfies LastingHarm;

/** A request that ends sooner occupies no worker for long. */
const SLOW_MS = 500;
const VERIFY_MS = 5_000;
const REQUEST_WITHIN_MS = 60_000;
const POLL_MS = 100;

/** Keeps many slow requests open at nodes, beside the workload. The target's description says which request is slow. */
export function slowRequests(options: FaultOptions & { readonly count?: number }): Fault {
  const data = slowRequestsSchema.parse({ kind: 'slow-requests', ...options });
  return {
    name: 'slow-requests',
    wording: { cluster: 'workers taken by slow requests' },
    data,
    needs: [requestsHeld.name],
    nodes: data.nodes,
    describe: () => `keep ${data.count} slow requests open at ${describeSelection(data.nodes)}`,
    // Any client may send them, so their nodes do not count as faulty.
    cuts: () => [],

    async inject(cluster, victims, healing) {
      await harmEach(cluster, victims, healing, requestsHeld, () => ({ count: data.count }));
      return { count: data.count };
    },

    async prove(cluster, victims) {
      const endNs = cluster.clock.nowNs() + VERIFY_MS * 1e6;
      for (;;) {
        await cluster.clock.sleep(POLL_MS);
        const open = await Promise.all(victims.map((node) => control(cluster, 'harms').account(requestsHeld, node)));
        const idle = victims.find((_, place) => open[place] === 0);
        if (idle === undefined) return { proved: true, evidence: { open } };
        if (cluster.clock.nowNs() < endNs) continue;
        return {
          proved: false,
          reason: `${idle.name} ended each slow request within ${SLOW_MS} ms; make "slow" slower`,
        };
      }
    },

    async proveHealed(cluster, victims) {
      const left = await leftOn(cluster, victims, requestsHeld);
      return left === null ? { proved: true, evidence: { open: 0 } } : { proved: false, reason: left };
    },
  };
}

/** For a target whose clients serve the operation `slow`. */
export const slowRequestsExtension = {
  capabilities: [requestsHeld],
  start(host) {
    const means = senders(host);
    return {
      means: { [requestsHeld.name]: means },
      close: async () => void (await Promise.all(host.nodes.map(({ name }) => means.end(name)))),
    };
  },
} as const satisfies Extension;

function senders({ client, clock }: ExtensionHost): Means & { end(node: string): Promise<void> } {
  /** By node: its clients, each with the start of its open request. */
  const sending = new Map<string, Map<Client, number | null>>();

  async function send(own: Client, clients: Map<Client, number | null>): Promise<void> {
    while (clients.has(own)) {
      clients.set(own, clock.nowNs());
      await own.apply({ f: 'slow', value: null }, REQUEST_WITHIN_MS);
      if (!clients.has(own)) return;
      clients.set(own, null);
      await clock.sleep(POLL_MS);
    }
  }

  async function end(node: string): Promise<void> {
    const clients = sending.get(node);
    for (const own of clients?.keys() ?? []) own.close();
    clients?.clear();
    sending.delete(node);
  }

  return {
    end,
    async apply(node, level: { readonly count: number }) {
      await end(node.name);
      const clients = new Map<Client, number | null>(Array.from({ length: level.count }, () => [client(node), null]));
      sending.set(node.name, clients);
      for (const own of clients.keys()) send(own, clients).catch(() => undefined);
      return undefined;
    },
    lift(node, begins) {
      if (sending.has(node)) begins();
      return end(node);
    },
    on: async () => [...sending.keys()],
    account: async ({ name }) =>
      [...(sending.get(name)?.values() ?? [])].filter(
        (sinceNs) => sinceNs !== null && clock.nowNs() - sinceNs >= SLOW_MS * 1e6,
      ).length,
  };
}
