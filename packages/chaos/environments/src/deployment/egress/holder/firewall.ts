import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { isLoopback } from '@qflow/host/child';
import type { Address } from '../../links/gate.ts';
import { type NftSession, nftSession } from '../../linux/nft-session.ts';
import { spawnHere } from '../../linux/programs.ts';
import type { Exit } from '../addresses.ts';

export interface Firewall {
  /** The exits that need no listener. */
  readonly redirected: readonly Exit[];
  refusals(): Promise<readonly (Address & { readonly attempts: number })[]>;
  /** Leads all new connections over IPv4 to this port on loopback. Undefined ends that. */
  intercept(port: number | undefined): Promise<void>;
  /** Connections to these ports on loopback are never intercepted. */
  spare(ports: readonly number[]): Promise<void>;
  /** The address that the intercepted connection from this port has dialled. It is told only once. */
  destinationOf(sourcePort: number): Promise<Address | undefined>;
}

const families = [
  { ip: 'ip', version: 4, loopback: '127.0.0.0/8' },
  { ip: 'ip6', version: 6, loopback: '::1' },
];
const rule = (text: string): string => `add rule inet egress out ${text}`;

const rulesFor = (exits: readonly Address[]): readonly string[] => [
  'add chain inet egress out { type filter hook output priority 0; }',
  'add set inet egress spared { type inet_service; }',
  'add set inet egress dialled { type inet_service . ipv4_addr . inet_service; flags dynamic; size 4096; }',
  ...families.flatMap(({ ip, version, loopback }) => [
    `add set inet egress refused${version} { type ipv${version}_addr . inet_service; flags dynamic; size 4096; }`,
    // Only the reset that answers a SYN has the sequence number 0 (RFC 9293).
    rule(`tcp flags & rst == rst tcp sequence 0 update @refused${version} { ${ip} saddr . tcp sport counter }`),
    rule(`${ip} daddr ${loopback} accept`),
    ...exits
      .filter(({ host }) => isIP(host) === version && !isLoopback(host))
      .map(({ host, port }) => rule(`${ip} daddr ${host} tcp dport ${port} accept`)),
    rule(`meta l4proto udp update @refused${version} { ${ip} daddr . udp dport counter }`),
  ]),
  // A listener on all addresses would otherwise accept in place of any host.
  rule('tcp flags & (syn | ack) == syn reject with tcp reset'),
  rule('meta l4proto udp reject'),
];

/** The listener of an exit such as `stock.test:8080` would keep the program from taking port 8080 on all addresses. */
const mayCollide = ({ host, port }: Exit): boolean => !isLoopback(host) && port >= 1_024;

const redirectsFor = (exits: readonly Exit[]): readonly string[] => [
  'add chain inet egress routes { type nat hook output priority -100; }',
  ...exits.map(
    ({ host, port, to }) =>
      `add rule inet egress routes ${isIP(host) === 4 ? 'ip' : 'ip6'} daddr ${host} tcp dport ${port} redirect to :${to}`,
  ),
];

/** Counts the refused connections of this namespace. Undefined where nft is missing or fails: no packet can leave in either case. */
export async function openFirewall(exits: readonly Exit[]): Promise<Firewall | undefined> {
  const child = spawnHere(['nft', '-i'], ['pipe', 'pipe', 'pipe']);
  try {
    await once(child, 'spawn');
    const nft = await nftSession(child);
    // Without nftables in the kernel, nft complains and lists nothing.
    child.stderr!.once('data', () => child.kill('SIGKILL'));
    await nft.change(['add table inet egress']);
    await nft.change(rulesFor(exits));
    const redirected = exits.filter(mayCollide);
    if (redirected.length > 0) await nft.change(redirectsFor(redirected));
    return { redirected, refusals: refusalsOf(nft), ...interceptionOf(nft) };
  } catch {
    if (child.pid !== undefined) child.kill('SIGKILL');
    return undefined;
  }
}

/** Node.js cannot ask a socket for its original destination, so the rule notes that in a set. */
function interceptionOf(nft: NftSession): Pick<Firewall, 'intercept' | 'spare' | 'destinationOf'> {
  const rulesTo = (port: number) => [
    'add rule inet egress intercepted ip daddr 127.0.0.0/8 tcp dport @spared accept',
    `add rule inet egress intercepted meta l4proto tcp update @dialled { tcp sport . ip daddr . tcp dport } redirect to :${port}`,
  ];
  return {
    intercept: (port) =>
      nft.change([
        'add chain inet egress intercepted { type nat hook output priority -90; }',
        'flush chain inet egress intercepted',
        ...(port === undefined ? [] : rulesTo(port)),
      ]),
    spare: (ports) => nft.change(ports.map((port) => `add element inet egress spared { ${port} }`)),
    async destinationOf(sourcePort) {
      const listing = await nft.list('set inet egress dialled');
      const [element, host = '', port] = new RegExp(`\\b${sourcePort} \\. ([\\d.]+) \\. (\\d+)`).exec(listing) ?? [];
      if (element === undefined) return undefined;
      await nft.change([`delete element inet egress dialled { ${element} }`]);
      return { host, port: Number(port) };
    },
  };
}

/** A listing takes milliseconds, so it is repeated only after the kernel has counted a failure. */
function refusalsOf(nft: NftSession): Firewall['refusals'] {
  let last = { failures: '', listing: Promise.resolve('') };
  return async () => {
    const failures = failureCounts();
    if (failures !== last.failures) last = { failures, listing: nft.list('table inet egress') };
    const elements = [...(await last.listing).matchAll(/([\da-f.:]+) \. (\d+) counter packets (\d+)/g)];
    return elements.map(([, host = '', port, packets]) => ({ host, port: Number(port), attempts: Number(packets) }));
  };
}

const statistics = ['/proc/net/snmp', '/proc/net/snmp6'].filter(existsSync);

/** AttemptFails is the seventh number of TCP. A refused datagram shows as an ICMP message. */
function failureCounts(): string {
  const text = statistics.map((path) => readFileSync(path, 'latin1')).join('');
  return [/^Tcp:(?: -?\d+){6} (\d+)/m, /^Icmp: (\d.*)/m, /^Icmp6OutMsgs(.*)/m]
    .map((line) => line.exec(text)?.[1])
    .join();
}
