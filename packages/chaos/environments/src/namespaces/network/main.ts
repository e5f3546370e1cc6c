import type { Server } from 'node:net';
import { type ActiveRules, activeRules } from './active-rules.ts';
import { leadTo } from './gateway.ts';
import type { Address, NetworkReply, NetworkRequest } from './messages.ts';
import { type Namespaces, openNamespaces } from './namespaces.ts';
import { apiPort, controlAddressOf, linkPort } from './places.ts';
import { openProber, type Prober } from './prober.ts';
import { openDetour } from './route-to-switch.ts';

// The network of one cluster, in a user namespace of its own and in the network namespace of its clients. It holds all other
// namespaces and all rules, which are gone with it and with what it started.

interface Opened {
  readonly namespaces: Namespaces;
  readonly rules: ActiveRules;
  readonly prober: Promise<Prober>;
}

let opened: Opened | undefined;

async function open(names: readonly string[]): Promise<Opened> {
  const namespaces = await openNamespaces(names);
  // Nobody waits for these before the first rule, and the first probe, that needs them.
  const detour = openDetour(namespaces);
  const prober = detour.then(
    () => openProber(namespaces),
    () => openProber(namespaces),
  );
  prober.catch(() => undefined);
  const rules = activeRules(namespaces, {
    enforce: async (all) => (await detour).enforce(all),
    counters: async (id) => (await detour).counters(id),
  });
  return { namespaces, rules, prober };
}

function lead({ namespaces: { nodes } }: Opened, index: number, ways: readonly (readonly [number, Address])[]) {
  return nodes[index]!.change([
    'flush chain ip ways coming',
    ...ways.map(([port, to]) => `add rule ip ways coming iifname eth0 tcp dport ${port} dnat to ${to.host}:${to.port}`),
  ]);
}

async function answer(request: NetworkRequest, handle: Server | undefined): Promise<NetworkReply> {
  const { id } = request;
  if (request.ask === 'open') {
    opened = await open(request.names);
    return { id, reply: 'opened', nodes: opened.namespaces.nodes.map(({ pid }) => pid) };
  }
  if (opened === undefined) {
    throw new Error('The network is not open yet');
  }
  switch (request.ask) {
    case 'serve': {
      const { index, way } = request;
      const host = way !== 'clients' ? controlAddressOf(index) : opened.namespaces.places.nodes[index]!.address;
      leadTo(handle!, { host, port: way === 'peers' ? linkPort : apiPort });
      return { id, reply: 'done' };
    }
    case 'lead': {
      const { link, api } = request;
      await lead(opened, request.index, [[linkPort, link], ...(api === null ? [] : [[apiPort, api] as const])]);
      return { id, reply: 'done' };
    }
    case 'apply':
      await opened.rules.apply(request.rule);
      return { id, reply: 'done' };
    case 'remove':
      await opened.rules.remove(request.rule);
      return { id, reply: 'done' };
    case 'rules':
      return { id, reply: 'rules', rules: opened.rules.ids() };
    case 'counters':
      return { id, reply: 'counters', counters: await opened.rules.counters(request.rule) };
    case 'traffic':
      return { id, reply: 'traffic', traffic: await opened.rules.traffic() };
    case 'probe':
      return { id, reply: 'probed', probes: await (await opened.prober).probe(request.request) };
  }
}

process.on('message', async (request: NetworkRequest, handle: Server | undefined) => {
  const reply = await answer(request, handle).catch(
    (error: Error): NetworkReply => ({ id: request.id, reply: 'failed', reason: error.message }),
  );
  if (process.connected) {
    process.send?.(reply, () => undefined);
  }
});

// Without the framework there is no cluster.
process.on('disconnect', () => process.exit(0));
