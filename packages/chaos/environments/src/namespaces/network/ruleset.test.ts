import { type AppliedRule, type LinkRuleInput, linkRuleSchema } from '@qflow/core';
import { expect, test } from 'vitest';
import { placesOf } from './places.ts';
import { bridgeChange, countersIn, enforcerOf, receiverChange } from './ruleset.ts';

const places = placesOf(['n1', 'n2', 'n3']);
const rule = (id: string, given: LinkRuleInput, ...links: readonly (readonly [string, string])[]): AppliedRule => ({
  id,
  rule: linkRuleSchema.parse(given),
  links: links.map(([from, to]) => ({ from, to })),
  seed: 1,
});
const always = () => true;

test('drops what is cut as it leaves, in one direction, and counts it', () => {
  const { commands, counters } = bridgeChange(
    [rule('rule-1', { kind: 'cut' }, ['n1', 'n2'])],
    always,
    places,
    new Set(),
  );

  expect(commands).toEqual([
    'flush chain netdev links leaving',
    'add counter netdev links rule_1_n1_n2',
    'add rule netdev links leaving iifname port1 ether daddr 02:51:46:00:00:02 counter name rule_1_n1_n2 drop',
  ]);
  expect([...counters]).toEqual(['rule_1_n1_n2']);
});

test('leads a link aside once, however many of its rules the packet switch enforces, and behind what is cut', () => {
  const rules = [
    rule('rule-1', { kind: 'delay', delayMs: 1 }, ['clients', 'n2']),
    rule('rule-2', { kind: 'packet-loss', share: 0.1 }, ['clients', 'n2']),
    rule('rule-3', { kind: 'cut' }, ['clients', 'n2']),
  ];
  const { commands } = bridgeChange(rules, always, places, new Set());

  expect(commands.slice(2)).toEqual([
    'add rule netdev links leaving iifname port254 ether daddr 02:51:46:00:00:02 counter name rule_3_clients_n2 drop',
    'add rule netdev links leaving iifname port254 ether daddr 02:51:46:00:00:02 fwd to detour254',
  ]);
});

test('keeps the counters of a rule that goes on, and takes away those of one that is gone', () => {
  const kept = rule('rule-1', { kind: 'stall' }, ['n1', 'n2']);
  const { commands, counters } = bridgeChange([kept], always, places, new Set(['rule_1_n1_n2', 'rule_2_n3_n1']));

  expect(commands.filter((line) => line.includes('counter netdev'))).toEqual([
    'delete counter netdev links rule_2_n3_n1',
  ]);
  expect([...counters]).toEqual(['rule_1_n1_n2']);
});

test('lets everything through while a rule does not hold, and keeps its counter', () => {
  const flapping = rule('rule-1', { kind: 'cut', flapping: { cutMs: 1, wholeMs: 1 } }, ['n1', 'n2']);
  const { commands, counters } = bridgeChange([flapping], () => false, places, new Set(['rule_1_n1_n2']));

  expect(commands).toEqual(['flush chain netdev links leaving']);
  expect(counters.size).toBe(1);
});

test('answers by resets only where the link ends', () => {
  const broken = [rule('rule-1', { kind: 'reset' }, ['n1', 'n2'], ['n2', 'n1'])];

  expect(receiverChange(broken, 'n2', places, new Set()).commands).toEqual([
    'flush chain inet links coming',
    'add counter inet links rule_1_n1_n2',
    'add rule inet links coming ip saddr 10.77.0.1 tcp flags & rst == 0 counter name rule_1_n1_n2 reject with tcp reset',
  ]);
  expect([...receiverChange(broken, 'n3', places, new Set()).counters]).toEqual([]);
});

test('knows nobody who does to packets what only streams or messages have', () => {
  for (const given of [
    { kind: 'limit', bytes: 1 },
    { kind: 'slow-close', delayMs: 1 },
    { kind: 'message-loss', share: 0.5 },
  ] as const) {
    expect(enforcerOf(rule('rule-1', given))).toBeNull();
  }
});

test('reads counters as nft lists them', () => {
  const listing =
    'table netdev links {\n\tcounter rule_1_n1_n2 {\n\t\tpackets 3 bytes 180\n\t}\n\tcounter rule_1_n2_n1 {\n\t\tpackets 0 bytes 0\n\t}\n}\n';

  expect([...countersIn(listing)]).toEqual([
    ['rule_1_n1_n2', { packets: 3, bytes: 180 }],
    ['rule_1_n2_n1', { packets: 0, bytes: 0 }],
  ]);
});
