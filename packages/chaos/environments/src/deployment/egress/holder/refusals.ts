import { once } from 'node:events';
import { isIP } from 'node:net';
import { nftSession } from '../../../namespaces/network/nft-session.ts';
import { spawnHere } from '../../../namespaces/network/programs.ts';
import type { Address } from '../../links/gate.ts';
import { isLoopback } from '../addresses.ts';

export type Refusals = () => Promise<readonly (Address & { readonly attempts: number })[]>;

const families = [
  { ip: 'ip', version: 4, loopback: '127.0.0.0/8' },
  { ip: 'ip6', version: 6, loopback: '::1' },
];
const rule = (text: string): string => `add rule inet egress out ${text}`;

const rulesFor = (exits: readonly Address[]): readonly string[] => [
  'add chain inet egress out { type filter hook output priority 0; }',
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
  rule('meta l4proto != tcp drop'),
];

/** Counts the refused connections of this namespace. Undefined where nft is missing or fails: no packet can leave in either case. */
export async function countRefusals(exits: readonly Address[]): Promise<Refusals | undefined> {
  const child = spawnHere(['nft', '-i'], ['pipe', 'pipe', 'pipe']);
  try {
    await once(child, 'spawn');
    const nft = await nftSession(child);
    // Without nftables in the kernel, nft complains and lists nothing.
    child.stderr!.once('data', () => child.kill('SIGKILL'));
    await nft.change(['add table inet egress']);
    await nft.change(rulesFor(exits));
    return async () =>
      [...(await nft.list('table inet egress')).matchAll(/([\da-f.:]+) \. (\d+) counter packets (\d+)/g)].map(
        ([, host = '', port, packets]) => ({ host, port: Number(port), attempts: Number(packets) }),
      );
  } catch {
    if (child.pid !== undefined) child.kill('SIGKILL');
    return undefined;
  }
}
