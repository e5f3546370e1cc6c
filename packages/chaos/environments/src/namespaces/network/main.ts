import type { Server, Socket } from 'node:net';
import type { AppliedRule, ProbeRequest } from '@qflow/core';
import { serve } from '@qflow/host/child';
import { forward, leadTo } from '../../deployment/gateway.ts';
import type { Address } from '../../deployment/links/gate.ts';
import type { NftSession } from '../../deployment/linux/nft-session.ts';
import type { CloneRequest } from '../../deployment/network.ts';
import { type ActiveRules, activeRules } from './active-rules.ts';
import { Clones } from './clones.ts';
import { type Namespaces, openNamespaces } from './namespaces.ts';
import { apiPort, controlAddressOf, controlAddressOfClone, linkPort } from './places.ts';
import { openProber, type Prober } from './prober.ts';
import { openDetour } from './route-to-switch.ts';
import { fixedPortRules } from './ruleset.ts';

// The network of one cluster, in a user namespace of its own and in the network namespace of its clients. It holds all other
// namespaces and all rules, which are gone with it and with what it started.

/** By which way connections come to a node's API: under the rules of links from clients, or past all rules. `peers` leads past them to its peers' port. */
export type Way = 'clients' | 'control' | 'peers';

interface Opened {
  readonly namespaces: Namespaces;
  readonly rules: ActiveRules;
  readonly clones: Clones;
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
  const clones = new Clones(namespaces);
  const rules = activeRules(
    namespaces,
    {
      enforce: async (all) => (await detour).enforce(all),
      counters: async (id) => (await detour).counters(id),
    },
    clones,
  );
  return { namespaces, rules, clones, prober };
}

function network(): Opened {
  if (opened === undefined) throw new Error('The network is not open yet');
  return opened;
}

/** Leads the two fixed ports of a namespace to the places where its program listens. */
function lead(session: NftSession, link: Address, api: Address | null): Promise<void> {
  const ways = [[linkPort, link] as const, ...(api === null ? [] : [[apiPort, api] as const])];
  return session.change([
    'flush chain ip ways coming',
    ...ways.map(
      ([port, to]) => `add rule ip ways coming iifname != lo tcp dport ${port} dnat to ${to.host}:${to.port}`,
    ),
  ]);
}

const methods = {
  /** Resolves with the processes that hold the namespaces of the nodes, in their order. */
  async open(names: readonly string[]): Promise<readonly number[]> {
    opened = await open(names);
    return opened.namespaces.nodes.map(({ pid }) => pid);
  },
  /** The server listens where the framework is. Its connections lead to this node. */
  serve(index: number, way: Way, server: Server): void {
    const host = way !== 'clients' ? controlAddressOf(index) : network().namespaces.places.nodes[index]!.address;
    leadTo(server, { host, port: way === 'peers' ? linkPort : apiPort });
  },
  admit: (index: number, socket: Socket): void =>
    void forward(socket, { host: controlAddressOf(index), port: linkPort }),
  async fixPort(index: number, port: number): Promise<void> {
    const { nodes, places } = network().namespaces;
    const rules = fixedPortRules(port, places.nodes[index]!.address);
    await Promise.all(nodes.filter((_, caller) => caller !== index).map((node) => node.change(rules)));
  },
  lead: (index: number, link: Address, api: Address | null) => lead(network().namespaces.nodes[index]!, link, api),
  openClone: (request: CloneRequest) => network().clones.open(request),
  serveClone: (number: number, server: Server): void =>
    void leadTo(server, { host: controlAddressOfClone(number), port: apiPort }),
  leadClone: (number: number, link: Address, api: Address | null) =>
    lead(network().clones.get(number).session, link, api),
  sentByClone: (number: number) => network().clones.sent(number),
  closeClone: (number: number) => network().clones.close(number),
  apply: (rule: AppliedRule) => network().rules.apply(rule),
  remove: (rule: string) => network().rules.remove(rule),
  rules: () => network().rules.ids(),
  counters: (rule: string) => network().rules.counters(rule),
  traffic: () => network().rules.traffic(),
  probe: async (request: ProbeRequest) => (await network().prober).probe(request),
};

export type NetworkMethods = typeof methods;

serve(methods);
