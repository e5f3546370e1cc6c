import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { rulesIn, settingsIn } from './messages.ts';
import { checkPacketRule } from './packet-rule.ts';

const settings = {
  nodes: [
    { name: 'n1', vni: 1, port: 9001 },
    { name: 'n2', vni: 2, port: 9002 },
  ],
  underlayAddress: '10.78.0.1',
  listenAddress: '10.78.0.2',
};
const delay = { kind: 'delay', delayMs: 10, jitterMs: 0, distribution: 'uniform', mayReorder: false };
const placed = { id: 'r', rule: delay, seed: 1, connectionShare: 1, links: [{ from: 'n1', to: 'n2' }] };

const settled = (change: object) => settingsIn({ ...settings, ...change });
const ruled = (change: object) => rulesIn([{ ...placed, ...change }]);

test('takes what it is made for', () => {
  expect(settled({})).toEqual(settings);
  expect(ruled({})).toEqual([placed]);
});

test('says in one line what is wrong with anything else', () => {
  const wrong: readonly [() => unknown, string][] = [
    [() => settled({ nodes: [] }), 'settings.nodes has to be a list of 1 to 250 nodes, not []'],
    [
      () => settled({ nodes: [{ ...settings.nodes[0], port: 70_000 }] }),
      'settings.nodes[0].port has to be a whole number from 1 to 65535, not 70000',
    ],
    [
      () => settled({ nodes: [settings.nodes[0], { ...settings.nodes[1], vni: 1 }] }),
      'Two of settings.nodes have the vni 1',
    ],
    [
      () => settled({ listenAddress: '10.78.0.256' }),
      'settings.listenAddress has to be an IPv4 address, not "10.78.0.256"',
    ],
    [() => ruled({ seed: 0.5 }), 'rules[0].seed has to be a whole number'],
    [() => rulesIn(undefined), 'rules has to be a list, not nothing'],
    [() => rulesIn([placed, placed]), 'Two rules have the id "r"'],
    [() => ruled({ rule: { kind: 'reset' } }), '"reset" is no kind of packet rule: cut, stall, delay'],
    [() => ruled({ rule: { ...delay, delayMs: -1 } }), 'The rule "delay": delayMs has to be 0 or more, not -1'],
    [
      () => ruled({ rule: { ...delay, jitterMs: undefined } }),
      'The rule "delay": jitterMs has to be 0 or more, not nothing',
    ],
    [() => ruled({ rule: { ...delay, byMs: 3 } }), 'The rule "delay": it has no "byMs"'],
    [() => ruled({ rule: { ...delay, mayReorder: 1 } }), 'The rule "delay": mayReorder has to be true or false, not 1'],
    [
      () => ruled({ rule: { kind: 'packet-loss', share: 1.1 } }),
      'The rule "packet-loss": share has to be from 0 to 1, not 1.1',
    ],
    [
      () => ruled({ rule: { kind: 'cut', flapping: { cutMs: 0, wholeMs: 1 } } }),
      'The rule "cut": flapping cutMs has to be above 0, not 0',
    ],
    [() => ruled({ connectionShare: 2 }), 'rules[0].connectionShare has to be from 0 to 1, not 2'],
    [
      () => ruled({ links: [{ from: 'n1' }] }),
      'rules[0].links[0].to has to be a text of 1 to 200 letters, not nothing',
    ],
  ];
  for (const [attempt, message] of wrong) {
    expect(attempt).toThrow(message);
    expect(attempt).toThrow(RangeError);
    expect(attempt).toThrow(/^[^\n]+$/);
  }
});

test('takes no number that is none as a setting of a rule', async () => {
  const fields = fc.constantFrom('delayMs', 'jitterMs');
  await fc.assert(
    fc.property(fields, fc.constantFrom(Number.NaN, Number.POSITIVE_INFINITY, -1, '5', null), (field, value) => {
      expect(() => checkPacketRule({ ...delay, [field]: value })).toThrow(`The rule "delay": ${field} has to be`);
    }),
  );
});

test('never fails in another way, whatever it hears', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(settingsIn, rulesIn), fc.jsonValue(), (read, value) => {
      try {
        read(value);
      } catch (error) {
        expect(error).toBeInstanceOf(RangeError);
      }
    }),
  );
});
