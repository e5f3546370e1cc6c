/**
 * The router of a project's networks. It lists each address that a container dials, and refuses it.
 *
 * With an uplink it can also let calls pass: all of them, or those of a restart. A server that has loaded its keys from
 * keys.example at its first start then gets the same answer from DNS again, and may dial that address and port, but no other.
 */
import { networkInterfaces } from 'node:os';
import { nft, run } from './kernel.ts';
import { NameServer, type Treatment } from './name-server.ts';

const TABLE = 'ip qflow_gateway';
/** A port that needs no privilege. */
const NAME_PORT = 61_792;
/** The most addresses, and the most names, that are listed. Further ones are refused all the same. */
const MAX_LISTED = 1_024;
const LIST = 'update @dialled { ip saddr . ip daddr . th dport counter }';

export interface Attempt {
  /** The address of the caller. */
  readonly from: string;
  readonly host: string;
  readonly port?: number;
  readonly attempts: number;
}

/** The gateway's own address in a network, and the one to which packets for the outside go there. */
export interface Membership {
  readonly own: string;
  readonly gateway: string;
}

/** A container may get another address as it restarts, so it is known as none of the others. */
export interface Restarts {
  /** The addresses that the restarting containers had during the first start. */
  readonly first: readonly string[];
  readonly others: readonly string[];
}

const names = new NameServer();
const lookups = new Map<string, Attempt>();
let ofFirstStart: readonly Attempt[] | undefined;
let passing: 'all' | { readonly attempts: readonly Attempt[]; readonly others: readonly string[] } | undefined;

const rulesOf = (chain: string, rules: readonly string[]) => rules.map((rule) => `add rule ${TABLE} ${chain} ${rule}`);

const deviceOf = ({ own }: Membership): string =>
  Object.entries(networkInterfaces()).find(([, all]) => all?.some(({ address }) => address === own))?.[0] ?? '';

function onLookup(from: string, host: string): Treatment {
  // Servers look up the names of their callers, which dials nothing.
  if (!/^[\w.-]{1,253}$/.test(host) || host.endsWith('.arpa')) return 'deny';
  const key = `${from} ${host}`;
  const attempts = (lookups.get(key)?.attempts ?? 0) + 1;
  if (attempts > 1 || lookups.size < MAX_LISTED) lookups.set(key, { from, host, attempts });
  if (passing === 'all') return 'forward';
  return passing?.attempts.some((one) => one.host === host) && !passing.others.includes(from) ? 'replay' : 'deny';
}

async function allAttempts(): Promise<readonly Attempt[]> {
  const listing = await nft([`list set ${TABLE} dialled`]);
  const dialled = [...listing.matchAll(/([\d.]+) \. ([\d.]+) \. (\d+) counter packets (\d+)/g)].map(
    ([, from = '', host = '', port, packets]) => ({ from, host, port: Number(port), attempts: Number(packets) }),
  );
  return [...lookups.values(), ...dialled];
}

async function openUplink(uplink: Membership): Promise<void> {
  const device = deviceOf(uplink);
  await run('ip', ['route', 'replace', 'default', 'via', uplink.gateway, 'dev', device]);
  await nft([
    `add chain ${TABLE} leaving { type nat hook postrouting priority 100; }`,
    ...rulesOf('leaving', [`oifname "${device}" masquerade`]),
    `insert rule ${TABLE} arriving iifname "${device}" drop`,
    `insert rule ${TABLE} input iifname { lo, "${device}" } accept`,
    ...rulesOf('forward', [
      `iifname "${device}" ct state established,related accept`,
      `oifname "${device}" jump passing`,
      // A connection that has passed earlier is cut with its next packet.
      `tcp flags & psh == psh ${LIST}`,
      'meta l4proto tcp reject with tcp reset',
    ]),
  ]);
}

export const gatewayMethods = {
  /** @param uplink an ordinary network, without which no call can pass */
  async refuseAll(networks: readonly Membership[], uplink: Membership | null): Promise<void> {
    await names.listen(NAME_PORT, onLookup);
    await nft([
      `add table ${TABLE}`,
      `add set ${TABLE} dialled { type ipv4_addr . ipv4_addr . inet_service; flags dynamic; size ${MAX_LISTED}; }`,
      `add chain ${TABLE} passing`,
      // A chain of this type sees only the first packet of a connection.
      `add chain ${TABLE} arriving { type nat hook prerouting priority -100; }`,
      ...rulesOf('arriving', [
        'meta pkttype != host drop',
        `udp dport 53 redirect to :${NAME_PORT}`,
        `meta l4proto { tcp, udp } ${LIST}`,
        'jump passing',
        'redirect',
      ]),
      `add chain ${TABLE} input { type filter hook input priority 0; }`,
      ...rulesOf('input', [`udp dport ${NAME_PORT} accept`, 'meta l4proto tcp reject with tcp reset', 'reject']),
      `add chain ${TABLE} forward { type filter hook forward priority 0; policy drop; }`,
    ]);
    if (uplink !== null) await openUplink(uplink);
    for (const one of networks) await run('ip', ['address', 'add', `${one.gateway}/32`, 'dev', deviceOf(one)]);
  },

  /** The first call with anything but `all` ends the first start. Resolves with whether any call can pass now. */
  async pass(wanted: 'all' | Restarts): Promise<boolean> {
    let rules = ['accept'];
    if (wanted === 'all') passing = wanted;
    else {
      ofFirstStart ??= await allAttempts();
      passing = { attempts: ofFirstStart.filter(({ from }) => wanted.first.includes(from)), others: wanted.others };
      rules = [
        ...wanted.others.map((address) => `ip saddr ${address} return`),
        ...passing.attempts.flatMap(({ host, port }) => (port ? `ip daddr ${host} th dport ${port} accept` : [])),
      ];
    }
    await nft([`flush chain ${TABLE} passing`, ...rulesOf('passing', rules)]);
    return passing === 'all' || passing.attempts.length > 0;
  },

  /** Whether or not they have passed. `name` is that of the lookup that has given the address. */
  attempts: async (): Promise<readonly (Attempt & { readonly name?: string | undefined })[]> =>
    (await allAttempts()).map((one) => (one.port === undefined ? one : { ...one, name: names.nameOf(one.host) })),
};
