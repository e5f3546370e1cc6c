import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import { nft, run } from './kernel.ts';

const TABLE = 'ip qflow_gateway';
/** A port that needs no privilege. */
const NAME_PORT = 61_792;
/** The most addresses, and the most names, that are listed. Further ones are refused all the same. */
const MAX_LISTED = 1_024;

export interface Refusal {
  /** The address of the caller. */
  readonly from: string;
  readonly host: string;
  readonly port?: number;
  readonly attempts: number;
}

const lookups = new Map<string, Refusal>();

/** The name in a query, and the response that it does not exist (RFC 1035, section 4.1). */
export function denial(query: Buffer): { readonly host: string; readonly response: Buffer } | undefined {
  const labels: string[] = [];
  let at = 12;
  for (let length = query[at]; length; length = query[at]) {
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
    at += 1 + length;
  }
  // The type and the class follow the empty label.
  if (at + 5 > query.length) return undefined;
  const header = Buffer.from([query[0]!, query[1]!, 0x81, 0x83, 0, 1, 0, 0, 0, 0, 0, 0]);
  return { host: labels.join('.').toLowerCase(), response: Buffer.concat([header, query.subarray(12, at + 5)]) };
}

function noteLookup(from: string, host: string): void {
  // Servers look up the names of their callers, which dials nothing.
  if (!/^[\w.-]{1,253}$/.test(host) || host.endsWith('.arpa')) return;
  const key = `${from} ${host}`;
  const attempts = (lookups.get(key)?.attempts ?? 0) + 1;
  if (attempts > 1 || lookups.size < MAX_LISTED) lookups.set(key, { from, host, attempts });
}

async function denyNames(): Promise<void> {
  const socket = createSocket('udp4', (query, { address, port }) => {
    const denied = denial(query);
    if (denied === undefined || port === 0) return;
    noteLookup(address, denied.host);
    socket.send(denied.response, port, address, () => undefined);
  });
  await once(socket.bind(NAME_PORT), 'listening');
}

/** For a container that stands in for the router of its networks, and passes nothing on. */
export const gatewayMethods = {
  /** @param networks its own address in each, and the one to which the others send their packets for the outside */
  async refuseAll(networks: readonly { readonly own: string; readonly gateway: string }[]): Promise<void> {
    await denyNames();
    await nft([
      `add table ${TABLE}`,
      `add set ${TABLE} refused { type ipv4_addr . ipv4_addr . inet_service; flags dynamic; size ${MAX_LISTED}; }`,
      // A chain of this type sees only the first packet of a connection.
      `add chain ${TABLE} arriving { type nat hook prerouting priority -100; }`,
      ...[
        'meta pkttype != host drop',
        `udp dport 53 redirect to :${NAME_PORT}`,
        'meta l4proto { tcp, udp } update @refused { ip saddr . ip daddr . th dport counter }',
        'redirect',
      ].map((rule) => `add rule ${TABLE} arriving ${rule}`),
      `add chain ${TABLE} input { type filter hook input priority 0; }`,
      ...[`udp dport ${NAME_PORT} accept`, 'meta l4proto tcp reject with tcp reset', 'reject'].map(
        (rule) => `add rule ${TABLE} input ${rule}`,
      ),
      `add chain ${TABLE} forward { type filter hook forward priority 0; policy drop; }`,
    ]);
    const devices = Object.entries(networkInterfaces());
    for (const { own, gateway } of networks) {
      const [device = ''] = devices.find(([, all]) => all?.some(({ address }) => address === own)) ?? [];
      await run('ip', ['address', 'add', `${gateway}/32`, 'dev', device]);
    }
  },

  async refusals(): Promise<readonly Refusal[]> {
    const listing = await nft([`list set ${TABLE} refused`]);
    const dialled = [...listing.matchAll(/([\d.]+) \. ([\d.]+) \. (\d+) counter packets (\d+)/g)].map(
      ([, from = '', host = '', port, packets]) => ({ from, host, port: Number(port), attempts: Number(packets) }),
    );
    return [...lookups.values(), ...dialled];
  },
};
