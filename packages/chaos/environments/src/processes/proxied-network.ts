import { addressOf, through } from '../deployment/links/base-address.ts';
import type { Address } from '../deployment/links/link.ts';
import { linkControl } from '../deployment/links/link-control.ts';
import { openLinks } from '../deployment/links/links.ts';
import type { Network, OpenNetwork } from '../deployment/network.ts';

/** A proxy between each two nodes, and before the API of each, on the loopback device. */
export const openProxiedNetwork: OpenNetwork = async ({
  names,
  mark,
  history,
  services,
  tapsCalls,
}): Promise<Network> => {
  const proxies = await openLinks(names, mark, services, tapsCalls);
  const links = linkControl(proxies, history);
  /** Clients ask for the addresses of all nodes with each request. */
  const known = new Map<number, { readonly endpoint: string | null; readonly proxied: string | null }>();
  const listening = new Map<number, Address>();
  return {
    links,
    linkAddress: proxies.address,
    hostOf: () => '127.0.0.1',
    wrap: (_, { executable, arguments: words }) => ({ executable, arguments: words }),
    async lead(index, { link, endpoint }) {
      listening.set(index, link);
      await Promise.all([proxies.lead(index, link), proxies.leadClients(index, addressOf(endpoint))]);
      return endpoint;
    },
    async admit(socket, from, to) {
      const address = from === undefined ? listening.get(to) : proxies.address(from, to);
      if (address === undefined) socket.resetAndDestroy();
      else await proxies.forward(socket, address);
    },
    serve: proxies.serve,
    leave(index) {
      listening.delete(index);
      // Links that are closed already lead nowhere.
      proxies.lead(index, null).catch(() => undefined);
      proxies.leadClients(index, null).catch(() => undefined);
    },
    forClients(index, endpoint) {
      if (known.get(index)?.endpoint !== endpoint) {
        known.set(index, { endpoint, proxied: through(proxies.clientAddress(index), endpoint) });
      }
      return known.get(index)!.proxied;
    },
    processes: () => [proxies.process],
    // The process is found by its mark, and the rules end with it.
    residue: () => [],
    async close() {
      await Promise.all([links.closeProbe(), proxies.close()]);
    },
  };
};
