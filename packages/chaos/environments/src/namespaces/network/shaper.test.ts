import type { AppliedRule } from '@qflow/core';
import { expect, test } from 'vitest';
import { placesOf } from './places.ts';
import { shapedIn, shapeOf } from './shaper.ts';

const places = placesOf(['n1', 'n2', 'n3']);
const narrow = (id: string, bytesPerSecond: number, from: string): AppliedRule => ({
  id,
  rule: { kind: 'bandwidth', bytesPerSecond, burstBytes: 2_000 },
  links: [{ from, to: 'n3' }],
  seed: 1,
});

test('has a bucket for each link that leads to a place, as narrow as the narrowest of its rules', () => {
  const rules = [narrow('rule-1', 1_000, 'n1'), narrow('rule-2', 500, 'n1'), narrow('rule-3', 9_000, 'clients')];

  expect(shapeOf(rules, places.of('n3'), places)).toBe(`qdisc add dev port3 root handle 1: htb default 0
class add dev port3 parent 1: classid 1:1 htb rate 4000bit burst 2000b cburst 2000b quantum 1600
qdisc add dev port3 parent 1:1 pfifo limit 1000
filter add dev port3 parent 1: protocol ip prio 1 u32 match ip src 10.77.0.1/32 flowid 1:1
class add dev port3 parent 1: classid 1:fe htb rate 72000bit burst 2000b cburst 2000b quantum 1600
qdisc add dev port3 parent 1:fe pfifo limit 1000
filter add dev port3 parent 1: protocol ip prio 1 u32 match ip src 10.77.0.254/32 flowid 1:fe
`);
  expect(shapeOf(rules, places.of('n1'), places)).toBeNull();
});

test('reads what buckets have done as tc lists them', () => {
  const listing = `class htb 1:fe root leaf 802d: prio 0 rate 8Mbit ceil 8Mbit burst 1000b cburst 1000b
 Sent 4200 bytes 3 pkt (dropped 0, overlimits 17 requeues 0)
 backlog 3K 2p requeues 0
 lended: 0 borrowed: 0 giants: 0
 tokens: 15625 ctokens: 15625

class htb 1:1 root leaf 802e: prio 0 rate 8Mbit ceil 8Mbit burst 1000b cburst 1000b
 Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)
 backlog 0b 0p requeues 0
`;

  expect([...shapedIn(listing)]).toEqual([
    [254, { bytes: 4200, heldBytes: 3072, effects: 17 }],
    [1, { bytes: 0, heldBytes: 0, effects: 0 }],
  ]);
});
