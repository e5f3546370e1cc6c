import { expect, test } from 'vitest';
import { numbered, numberIn, packetOf } from '../../namespaces/packet-switch/testing/packets.ts';
import { ruleOn, virtualRelay } from '../testing/virtual-relay.ts';
import { packetIn, RST } from './packet.ts';
import { QUEUE_BYTES } from './stages.ts';

const data = (number: number, from = 1) => packetOf({ from, to: 2, payload: numbered(number) });
const response = (text: string) => packetOf({ from: 1, to: 2, payload: Buffer.from(text, 'latin1') });
const told = ({ arrived }: ReturnType<typeof virtualRelay>) =>
  arrived.map(({ atMs, frame }) => `${numberIn(Uint8Array.from(frame))}@${atMs}`);
const resets = ({ arrived }: ReturnType<typeof virtualRelay>) =>
  arrived.map(({ frame }) => (packetIn(frame)!.tcp!.flags & RST) !== 0);

test('two delays add up, and leave the packets of another sender alone', () => {
  const relay = virtualRelay(ruleOn('a', { kind: 'delay', delayMs: 60 }), ruleOn('b', { kind: 'delay', delayMs: 120 }));
  relay.receive(data(1));
  relay.receive(data(2, 3));
  relay.advanceTo(1_000);

  expect(told(relay)).toEqual(['2@0', '1@180']);
});

test('a delay with jitter keeps the order of packets', () => {
  const relay = virtualRelay(ruleOn('a', { kind: 'delay', delayMs: 10, jitterMs: 100 }));
  const numbers = Array.from({ length: 50 }, (_, number) => number);
  for (const number of numbers) relay.receive(data(number));
  relay.advanceTo(10_000);

  expect(told(relay).map((one) => Number.parseInt(one, 10))).toEqual(numbers);
});

test('a stall lets acknowledgements pass, and holds data and closes until it is removed', () => {
  const relay = virtualRelay(ruleOn('a', { kind: 'stall' }));
  relay.receive(data(1));
  relay.receive(packetOf({ from: 1, to: 2, fin: true }));
  relay.receive(packetOf({ from: 1, to: 2 }));
  relay.advanceTo(500);
  expect(relay.counters()).toEqual({ c_a_n1: { bytes: 190, heldBytes: 128, effects: 2 } });
  relay.set();

  expect(told(relay)).toEqual(['0@0', '1@500', '0@500']);
  expect(relay.counters()).toEqual({});
});

test('a flapping cut keeps its rhythm when another rule is added', () => {
  const flapping = ruleOn('a', { kind: 'cut', flapping: { cutMs: 100, wholeMs: 100 } });
  const relay = virtualRelay(flapping);
  for (const atMs of [50, 150, 250, 350]) {
    relay.advanceTo(atMs);
    relay.set(flapping, ruleOn(`other-${atMs}`, { kind: 'stall' }, 'n3'));
    relay.receive(data(atMs));
  }

  expect(told(relay)).toEqual(['150@150', '350@350']);
});

test('a full queue drops packets', () => {
  const relay = virtualRelay(ruleOn('a', { kind: 'stall' }));
  const large = packetOf({ from: 1, to: 2, payload: new Uint8Array(60_000) });
  for (let sent = 0; sent < 200; sent++) relay.receive(large);
  relay.set();

  expect(relay.arrived).toHaveLength(Math.ceil(QUEUE_BYTES / large.length));
});

test('the first response to a write becomes a reset, a login never does, and most later responses arrive', () => {
  const relay = virtualRelay(ruleOn('a', { kind: 'response-loss' }, 'n2', 'n1'));
  for (let login = 0; login < 50; login++) relay.receive(response('R\0\0\0\x08\0\0\0\0'));
  for (let write = 0; write < 100; write++) relay.receive(response('HTTP/1.1 201 Created\r\n\r\n'));

  expect(resets(relay).indexOf(true)).toBe(50);
  const lost = resets(relay).filter(Boolean).length;
  expect(lost).toBeGreaterThan(15);
  expect(lost).toBeLessThan(50);
  expect(relay.counters().c_a_n1!.effects).toBe(lost);
});
