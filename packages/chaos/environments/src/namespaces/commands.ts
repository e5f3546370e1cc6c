import { type Capability, STRANGERS, TWINS } from '@qflow/core';

const aside = 'nft add rule netdev links leaving ... fwd to <the packet switch>';
const clone = 'the command of the node on a copy of its data, in new network and mount namespaces';

/** What is done to links, as a person would type it inside the namespaces: `port1` is the bridge's end of the way to n1. */
export const commands: Readonly<Partial<Record<Capability, string>>> = {
  'links.cut': 'nft add rule netdev links leaving iifname <port of the sender> ether daddr <receiver> counter drop',
  'links.stall': 'the same nft rule, for packets that carry bytes or end a connection',
  'links.reset': 'nft add rule inet links coming ip saddr <sender> reject with tcp reset; ss -K dst <sender>',
  'links.bandwidth': 'tc class add dev <port of the receiver> parent 1: classid 1:<sender> htb rate <bits a second>',
  'links.delay': `${aside}, which delays each packet`,
  'links.packet-loss': `${aside}, which loses packets from a seed`,
  'links.packet-duplication': `${aside}, which sends packets twice, from a seed`,
  'links.packet-reordering': `${aside}, which holds packets back, from a seed`,
  'links.packet-corruption': `${aside}, which flips bits of packets, from a seed`,
  'links.packet-garbling': `${aside}, which changes payloads and renews their checksums, from a seed`,
  [TWINS]: `${clone}, with the node's address`,
  [STRANGERS]: `${clone}, with new keys and a new address`,
};
