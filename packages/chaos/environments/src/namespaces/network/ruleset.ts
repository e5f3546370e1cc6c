import type { AppliedRule, DirectedLink } from '@qflow/core';
import { control, linkPort, type Places } from './places.ts';

/** A rule on one of its links. */
export interface RuleOnLink {
  readonly rule: AppliedRule;
  readonly link: DirectedLink;
}

/** Who enforces a kind of rule. */
export type Enforcer = 'bridge' | 'shaper' | 'receiver' | 'switch';

/** Null: nobody can, on packets. */
export function enforcerOf({ rule }: AppliedRule): Enforcer | null {
  switch (rule.kind) {
    case 'cut':
    case 'stall':
      return 'bridge';
    case 'bandwidth':
      return 'shaper';
    case 'reset':
      return 'receiver';
    case 'delay':
    case 'packet-loss':
    case 'packet-duplication':
    case 'packet-reordering':
    case 'packet-corruption':
    case 'packet-garbling':
      return 'switch';
    default:
      return null;
  }
}

export const onLinks = (rules: readonly AppliedRule[], enforcer: Enforcer): readonly RuleOnLink[] =>
  rules.filter((rule) => enforcerOf(rule) === enforcer).flatMap((rule) => rule.links.map((link) => ({ rule, link })));

/** Of the counter of a rule on a link, in nftables. */
export const counterName = ({ rule, link }: RuleOnLink): string =>
  `${rule.id.replace(/[^A-Za-z0-9]/g, '_')}_${link.from}_${link.to}`;

export const bridgeTable = 'netdev links';

/** Lays the chains that packets come through as they leave a node, and as they come back from the packet switch. */
export const bridgeBase = (places: Places): readonly string[] => {
  const devices = places.all.map(({ port }) => port).join(', ');
  const ways = waysOf(places);
  return [
    ...ways.map((way) => `add counter ${bridgeTable} ${trafficName(way)}`),
    // Before any rule: what is lost later was sent all the same.
    `add chain ${bridgeTable} counting { type filter hook ingress devices = { ${devices} } priority -10 ; }`,
    ...ways.map((way) => `add rule ${bridgeTable} counting ${matching(way, places)} counter name ${trafficName(way)}`),
    `add chain ${bridgeTable} twins`,
    `add chain ${bridgeTable} sorting`,
    ...sorting.map((rule) => `add rule ${bridgeTable} sorting ${rule}`),
    `add chain ${bridgeTable} leaving { type filter hook ingress devices = { ${devices} } priority 0 ; }`,
  ];
};

/** Every direction between two places. */
export const waysOf = ({ all }: Places): readonly DirectedLink[] =>
  all.flatMap(({ name: from }) => all.filter(({ name }) => name !== from).map(({ name: to }) => ({ from, to })));

/** Of the counter of all that goes one way. */
export const trafficName = ({ from, to }: DirectedLink): string => `traffic_${from}_${to}`;

export const returningBase = ({ all }: Places): readonly string[] => [
  `add chain ${bridgeTable} returning { type filter hook ingress devices = { ${all.map(({ detour }) => detour).join(', ')} } priority 0 ; }`,
  ...all.map(({ detour, port }) => `add rule ${bridgeTable} returning iifname ${detour} fwd to ${port}`),
];

/**
 * Everything that packets meet as they leave a node, in one change. What is cut comes to no other rule; what nobody stops
 * takes the detour over the packet switch, if any rule of its link acts there.
 * @param before the counters that are there
 * @param twinPortOf the bridge's end of the way to a node's twin
 */
export function bridgeChange(
  rules: readonly AppliedRule[],
  isHolding: (rule: AppliedRule) => boolean,
  places: Places,
  before: ReadonlySet<string>,
  twinPortOf: (node: string) => string | undefined = () => undefined,
): { readonly commands: readonly string[]; readonly counters: ReadonlySet<string> } {
  const stopped = onLinks(rules, 'bridge');
  const counters = new Set(stopped.map(counterName));
  const detours = new Map(onLinks(rules, 'switch').map(({ link }) => [`${link.from} ${link.to}`, link]));
  const add = (link: DirectedLink, what: string): string =>
    `add rule ${bridgeTable} leaving ${matching(link, places)} ${what}`;
  const held = stopped.filter(({ rule }) => isHolding(rule) && rule.twins === undefined);
  const toTwin = (one: RuleOnLink): string => {
    const port = one.rule.twins?.includes(one.link.to) ? twinPortOf(one.link.to) : undefined;
    return add(one.link, `counter name ${counterName(one)} ${port === undefined ? 'drop' : `fwd to ${port}`}`);
  };
  return {
    counters,
    commands: [
      `flush chain ${bridgeTable} leaving`,
      ...[...counters].filter((name) => !before.has(name)).map((name) => `add counter ${bridgeTable} ${name}`),
      ...held.flatMap((one) => dropped(one).map((what) => add(one.link, what))),
      ...stopped.filter(({ rule }) => rule.twins !== undefined).map(toTwin),
      ...[...detours.values()].map((link) => add(link, `fwd to ${places.of(link.from).detour}`)),
      ...[...before].filter((name) => !counters.has(name)).map((name) => `delete counter ${bridgeTable} ${name}`),
    ],
  };
}

/** Replaces the rules for the frames of twins. A twin is not on the bridge, since it has its node's addresses, so it reaches nobody else. */
export function twinsChange(
  rules: readonly AppliedRule[],
  isHolding: (rule: AppliedRule) => boolean,
  places: Places,
  twinPortOf: (node: string) => string | undefined,
): readonly string[] {
  const held = onLinks(rules, 'bridge').filter(({ rule }) => isHolding(rule) && rule.twins === undefined);
  return [`flush chain ${bridgeTable} twins`, ...rules.flatMap((rule) => fromTwins(rule, held, places, twinPortOf))];
}

function fromTwins(
  { twins = [], links }: AppliedRule,
  held: readonly RuleOnLink[],
  places: Places,
  twinPortOf: (node: string) => string | undefined,
): readonly string[] {
  const amongTwins = twins.flatMap((from) => twins.filter((to) => to !== from).map((to) => ({ from, to })));
  return [...links.filter(({ from }) => twins.includes(from)), ...amongTwins].flatMap(({ from, to }) => {
    const [source, target] = [twinPortOf(from), twins.includes(to) ? twinPortOf(to) : places.of(to).port];
    const isHeld = held.some(({ link }) => link.from === from && link.to === to);
    return source === undefined || target === undefined || isHeld
      ? []
      : `add rule ${bridgeTable} twins iifname ${source} ether daddr ${places.of(to).mac} fwd to ${target}`;
  });
}

const matching = ({ from, to }: DirectedLink, places: Places): string =>
  `iifname ${places.of(from).port} ether daddr ${places.of(to).mac}`;

function dropped(one: RuleOnLink): readonly string[] {
  const counted = `counter name ${counterName(one)} drop`;
  return one.rule.rule.kind === 'cut' ? [counted] : ['jump sorting', `meta mark ${moving} ${counted}`];
}

/** Marks of packets: what carries bytes of a program, or is the end of a connection, and what of TCP is neither. */
const [moving, empty] = [1, 2];

/**
 * Handshakes and acknowledgements are a header of so many words after an IP header of five, and nothing else. One rule for each
 * length: nft 1.0.6 breaks down as it lists a set of both.
 */
const sorting: readonly string[] = [
  `meta mark set ${moving}`,
  'tcp flags & (fin | rst) != 0 return',
  ...[5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15].map(
    (words) => `tcp doff ${words} ip length ${20 + 4 * words} meta mark set ${empty}`,
  ),
];

export const receiverTable = 'inet links';

/** Lays what packets meet as they come to the programs of a node. */
export const receiverBase: readonly string[] = [
  `add table ${receiverTable}`,
  `add chain ${receiverTable} coming { type filter hook input priority 0 ; }`,
  'add table ip ways',
  'add chain ip ways coming { type nat hook prerouting priority dstnat ; }',
  // The framework is on this machine, which nodes ask before they take commands, and this is how it shows.
  'add chain ip ways arriving { type nat hook input priority 100 ; }',
  `add rule ip ways arriving ip saddr ${control.address} snat to 127.0.0.1`,
];

/** Leads a port on a caller's own loopback device over its link to the node at this address. */
export const fixedPortRules = (port: number, address: string): readonly string[] => [
  'add chain ip ways dialling { type nat hook output priority -100 ; }',
  `add rule ip ways dialling ip daddr 127.0.0.1 tcp dport ${port} dnat to ${address}:${linkPort}`,
  'add chain ip ways leaving { type nat hook postrouting priority srcnat ; }',
  `add rule ip ways leaving ip saddr 127.0.0.1 ip daddr ${address} masquerade`,
];

/** Every packet of a connection from there is answered by a reset. Resets themselves get through: they break the other end. */
export function receiverChange(
  rules: readonly AppliedRule[],
  name: string,
  places: Places,
  before: ReadonlySet<string>,
): { readonly commands: readonly string[]; readonly counters: ReadonlySet<string> } {
  const broken = onLinks(rules, 'receiver').filter(({ link }) => link.to === name);
  const counters = new Set(broken.map(counterName));
  return {
    counters,
    commands: [
      `flush chain ${receiverTable} coming`,
      ...[...counters].filter((one) => !before.has(one)).map((one) => `add counter ${receiverTable} ${one}`),
      ...broken.map(
        (one) =>
          `add rule ${receiverTable} coming ip saddr ${places.of(one.link.from).address} tcp flags & rst == 0 ` +
          `counter name ${counterName(one)} reject with tcp reset`,
      ),
      ...[...before].filter((one) => !counters.has(one)).map((one) => `delete counter ${receiverTable} ${one}`),
    ],
  };
}

/** `NAME → packets and bytes`, from what nftables lists. */
export function countersIn(listing: string): ReadonlyMap<string, { readonly packets: number; readonly bytes: number }> {
  const found = listing.matchAll(/counter (\S+) \{\s*packets (\d+) bytes (\d+)/g);
  return new Map(
    [...found].map(([, name = '', packets, bytes]) => [name, { packets: Number(packets), bytes: Number(bytes) }]),
  );
}
