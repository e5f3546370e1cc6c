import { readFile, writeFile } from 'node:fs/promises';
import { isIPv6 } from 'node:net';
import { isLoopback } from '@qflow/host/child';
import { run } from '../../linux/programs.ts';
import type { Exit } from '../addresses.ts';

/**
 * Brings up the only device of this namespace. Resolves with the exits whose addresses it has: a kernel may lack IPv6.
 * @param takesAll A dial of any address sends a packet, which nft can count. Without a route it fails before that.
 */
export async function raiseLoopback(wanted: readonly Exit[], takesAll: boolean): Promise<readonly Exit[]> {
  const hasIpv6 = (await readFile('/proc/sys/net/ipv6/conf/lo/disable_ipv6', 'utf8').catch(() => '')).trim() === '0';
  const exits = wanted.filter(({ host }) => hasIpv6 || !isIPv6(host));
  const hosts = new Set(exits.map(({ host }) => host).filter((host) => !isLoopback(host)));
  const commands = [
    'link set lo up',
    ...[...hosts].map((host) => `address replace ${host} dev lo${isIPv6(host) ? ' nodad' : ''}`),
    ...(takesAll ? ['route add local 0.0.0.0/0 dev lo src 127.0.0.1'] : []),
    ...(takesAll && hasIpv6 ? ['route add local ::/0 dev lo'] : []),
  ];
  await run(['ip', '-batch', '-'], `${commands.join('\n')}\n`);
  // An outgoing connection could take the port of a link while a fault has closed it. Containers may forbid the setting.
  const ports = [...new Set(exits.map(({ port }) => port))];
  await writeFile('/proc/sys/net/ipv4/ip_local_reserved_ports', ports.join()).catch(() => undefined);
  return exits;
}
