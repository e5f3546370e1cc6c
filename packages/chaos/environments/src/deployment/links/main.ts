import type { Server, Socket } from 'node:net';
import type { CLIENTS } from '@qflow/core';
import { serve } from '@qflow/host/child';
import { Tap } from '@qflow/protocols';
import { forward, leadTo } from '../gateway.ts';
import { type Address, type Link, type LinkEnds, openLink } from './link.ts';
import { proxyMethods } from './proxy-methods.ts';

// The links of one cluster, in a process of their own: what the framework's event loop does delays no packet.

/** Not loaded: the framework is large, and these links are waited for. */
const clients: typeof CLIENTS = 'clients';

const links: Link[] = [];
const tap = new Tap(() => process.send?.({ event: 'trapped' }, () => undefined));
/** The listeners of other network namespaces that links have taken over, by the number that the framework gave them. */
const adopted = new Map<number, Server>();

export interface OpenedLink extends LinkEnds {
  readonly address: Address;
  readonly probeAddress: Address;
}

const methods = {
  async open(all: readonly LinkEnds[], tapsCalls: boolean): Promise<readonly OpenedLink[]> {
    links.push(...(await Promise.all(all.map((ends) => openLink(ends, undefined, tapsCalls ? tap : undefined)))));
    return links.map(({ ends, address, probeAddress }) => ({ ...ends, address, probeAddress }));
  },
  /** Sets where connections to this listener lead, over the links from nodes or over the link from clients. */
  lead(to: string, from: 'nodes' | typeof clients, upstream: Address | null): void {
    for (const link of links) {
      if (link.ends.listener === to && (link.ends.dialler === clients) === (from === clients))
        link.setUpstream(upstream);
    }
  },
  forward: (to: Address, socket: Socket): void => void forward(socket, to),
  serve(id: number, port: number, listener: Server): void {
    const link = links.find(({ address }) => address.port === port);
    if (link === undefined) leadTo(listener, { host: '127.0.0.1', port });
    else adopted.set(id, link.adopt(listener));
  },
  /** Tells each listener once that a rule has closed. */
  takeClosed(): readonly number[] {
    const closed = [...adopted].filter(([, server]) => !server.listening).map(([id]) => id);
    for (const id of closed) adopted.delete(id);
    return closed;
  },
  leadProbes(upstream: Address | null): void {
    for (const link of links) link.setProbe(upstream);
  },
  ...proxyMethods(links, tap),
};

export type LinksMethods = typeof methods;

serve(methods);
