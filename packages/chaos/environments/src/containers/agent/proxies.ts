import { Tap } from '@qflow/protocols';
import { type Link, openLink } from '../../deployment/links/link.ts';
import { proxyMethods } from '../../deployment/links/proxy-methods.ts';
import { nft, PROXY_GROUP, PROXY_TABLE } from './kernel.ts';
import { monotonicMs } from './probes.ts';

/** A dependency of this node, with its IPv4 addresses and the ports at which it has listened. */
export interface Route {
  readonly from: string;
  readonly to: string;
  readonly addresses: readonly string[];
  readonly ports: readonly number[];
  readonly isTapped: boolean;
}

const links: Link[] = [];
const tap = new Tap();
const redirects = new Map<string, number>();

async function openRoute({ from, to, addresses, ports, isTapped }: Route): Promise<void> {
  let link = links.find(({ ends }) => ends.listener === to);
  if (link === undefined) {
    link = await openLink({ dialler: from, listener: to, carriesCalls: true }, undefined, isTapped ? tap : undefined);
    links.push(link);
  }
  for (const host of addresses) {
    for (const port of ports) {
      const match = `ip daddr ${host} tcp dport ${port}`;
      if (!redirects.has(match)) redirects.set(match, (await link.addGate({ host, port })).port);
    }
  }
}

const chain = (name: string, hook: string, rules: readonly string[]): readonly string[] => [
  `add chain ${PROXY_TABLE} ${name} { type ${hook}; }`,
  `flush chain ${PROXY_TABLE} ${name}`,
  ...[`meta skgid ${PROXY_GROUP} accept`, ...rules].map((rule) => `add rule ${PROXY_TABLE} ${name} ${rule}`),
];

/** Proxies on loopback between a node and its dependencies. They dial from the node's address, so rules on packets still apply. */
export const callMethods = {
  ...proxyMethods(links, tap),
  tapRead: () => ({ atNs: monotonicMs() * 1e6, ...tap.read() }),

  /**
   * Redirects new connections to the proxies, and lets none go past them. A port gets its proxy only once the dependency listens
   * there, since start scripts take an open port for a ready server.
   * @param isStarting a handshake with any other port is dropped, not refused: its proxy may be there when the kernel repeats it
   */
  async route(routes: readonly Route[], isStarting: boolean): Promise<void> {
    for (const route of routes) await openRoute(route);
    // No connection has port 0. A kernel that cannot redirect refuses this rule, before anything depends on the proxies.
    const known = [['tcp dport 0', 1], ...redirects].map(([match, port]) => `${match} redirect to :${port}`);
    const others = routes
      .flatMap(({ addresses }) => addresses)
      .map((to) => `ip daddr ${to} tcp flags & (syn | ack) == syn ${isStarting ? 'drop' : 'reject with tcp reset'}`);
    await nft([
      `add table ${PROXY_TABLE}`,
      ...chain('known', 'nat hook output priority -100', known),
      ...chain('others', 'filter hook output priority 0', others),
    ]);
  },
};
