import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { vniOf } from './frame.ts';
import type { PacketRule } from './packet-rule.ts';
import { mostWaitingBytes } from './pair.ts';
import { anyRule, holding } from './testing/packet-rules.ts';
import { numbered, packetOf } from './testing/packets.ts';
import { back, delay, loss, placed, virtualNetwork } from './testing/virtual-network.ts';

test('without rules a packet goes on at once, with the VNI of its receiver, and everything else as it was', () => {
  const world = virtualNetwork();
  const packet = packetOf({ from: 1, to: 3, payload: numbered(42) });
  const before = packet.slice();
  world.inner.receive(packet, 0, 0);

  expect(world.arrivals).toMatchObject([{ to: 2, number: 42, atMs: 0 }]);
  expect(vniOf(world.arrivals[0]!.packet)).toBe(3);
  before[6] = 3;
  expect(world.arrivals[0]!.packet).toEqual(before);
});

test('what is for a group goes to everyone else, each over its own link', () => {
  const world = virtualNetwork();
  world.rules(placed('cut', { kind: 'cut' }));
  world.say(1, { to: null });

  expect(world.arrivals.map(({ to, packet }) => [to, vniOf(packet)])).toEqual([[2, 3]]);
  expect(world.pair().lost).toBe(1);
});

test('what one link does to its copy of a packet for a group, no other sees', () => {
  const world = virtualNetwork();
  world.rules(placed('c', { kind: 'packet-corruption', share: 1, where: 'payload' }));
  const whole = packetOf({ from: 1, to: null, payload: numbered(1) });
  world.say(1, { to: null });

  const [damaged, other] = world.arrivals.map(({ packet }) => Buffer.from(packet.subarray(8)));
  expect(other).toEqual(Buffer.from(whole.subarray(8)));
  expect(damaged).not.toEqual(other);
});

test('what is of no node, or for none, is counted as a stray', () => {
  const world = virtualNetwork();
  world.inner.receive(packetOf({ from: 9, to: 2 }), 0, 0);
  world.inner.receive(packetOf({ from: 1, to: 9 }), 0, 0);
  world.inner.receive(packetOf({ from: 1, to: 1 }), 0, 0);
  world.inner.receive(new Uint8Array(3), 0, 0);

  expect(world.arrivals).toEqual([]);
  expect(world.inner.counters().strays).toBe(4);
});

test('a cut loses one direction alone, and nothing any more once it is gone', () => {
  const world = virtualNetwork();
  world.rules(placed('cut', { kind: 'cut' }, [back]));
  world.say(1);
  world.inner.receive(packetOf({ from: 2, to: 1, payload: numbered(2) }), 1, 0);
  world.rules();
  world.inner.receive(packetOf({ from: 2, to: 1, payload: numbered(3) }), 1, 0);

  expect(world.numbers()).toEqual([1, 3]);
});

test('a flapping cut comes and goes by its own time', () => {
  const world = virtualNetwork();
  world.until(1_000);
  world.rules(placed('cut', { kind: 'cut', flapping: { cutMs: 30, wholeMs: 10 } }));
  for (let atMs = 0; atMs < 80; atMs += 5) {
    world.until(1_000 + atMs);
    world.say(atMs);
  }
  expect(world.numbers()).toEqual([30, 35, 70, 75]);
});

test('a stall lets handshakes and acknowledgements through, and neither bytes nor ends', () => {
  const world = virtualNetwork();
  world.rules(placed('stall', { kind: 'stall' }));
  for (const packet of [{}, { fin: true }, { payload: numbered(1) }]) {
    world.inner.receive(packetOf({ from: 1, to: 2, ...packet }), 0, 0);
  }
  expect(world.pair()).toMatchObject({ packets: 3, sent: 1, lost: 2 });
});

test('delays add up, and each taken away leaves the other', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 99 }),
      fc.integer({ min: 1, max: 99 }),
      fc.boolean(),
      (one, other, before) => {
        const world = virtualNetwork();
        const rules = [placed('one', delay(one)), placed('other', delay(other))];
        world.rules(...rules);
        world.say(1);
        if (before) {
          world.rules(rules[0]!);
          world.until(200);
          world.say(2);
        }
        world.until(999);
        expect(world.arrivals.map(({ atMs }) => atMs)).toEqual(before ? [one, 200 + one] : [one + other]);
      },
    ),
  );
});

test('what a rule held goes on at once when it is taken away, in order', () => {
  const world = virtualNetwork();
  world.rules(placed('long', delay(60_000)));
  world.say(1);
  world.say(2);
  world.until(100);
  world.rules();
  world.say(3);
  world.until(100);
  expect(world.arrivals.map(({ number, atMs }) => [number, atMs])).toEqual([
    [1, 100],
    [2, 100],
    [3, 100],
  ]);
});

test('a bandwidth lets a burst go, then so many bytes a second, and loses what its queue has no room for', () => {
  const world = virtualNetwork();
  world.rules(placed('b', { kind: 'bandwidth', bytesPerSecond: 100_000, burstBytes: 10_000, queueBytes: 20_000 }));
  for (let number = 0; number < 50; number += 1) {
    world.say(number, { bytes: 938 });
  }
  world.until(99);
  expect(world.arrivals.filter(({ atMs }) => atMs === 0)).toHaveLength(10);
  world.until(10_000);
  expect(world.arrivals.at(-1)!.atMs).toBeCloseTo(200, 6);
  expect(world.pair()).toMatchObject({ sent: 30, lost: 20 });
});

test('the narrower of two bandwidths counts', () => {
  const world = virtualNetwork();
  const bandwidth = (bytesPerSecond: number): PacketRule => ({
    kind: 'bandwidth',
    bytesPerSecond,
    burstBytes: 1,
    queueBytes: 1e9,
  });
  world.rules(placed('wide', bandwidth(1_000_000)), placed('narrow', bandwidth(100_000)));
  for (let number = 0; number < 100; number += 1) {
    world.say(number, { bytes: 938 });
  }
  world.until(10_000);
  expect(world.arrivals.at(-1)!.atMs).toBeGreaterThan(999);
  expect(world.arrivals.at(-1)!.atMs).toBeLessThan(1_002);
});

test('without a rule that loses, no packet is lost; without one that doubles, none comes twice; without one that reorders, all stay in order', async () => {
  const turn = fc.oneof(
    fc.record({ rules: fc.array(holding, { maxLength: 4 }) }),
    fc.record({ packets: fc.integer({ min: 1, max: 20 }) }),
    fc.record({ passMs: fc.nat(60) }),
  );
  await fc.assert(
    fc.property(fc.array(turn, { maxLength: 40 }), (turns) => {
      const world = virtualNetwork();
      let said = 0;
      let changes = 0;
      let nowMs = 0;
      for (const one of turns) {
        if ('rules' in one) {
          changes += 1;
          world.rules(
            ...one.rules.map((rule, place) => placed(`${place % 2 === 0 ? changes : 'kept'}-${place}`, rule)),
          );
        } else if ('packets' in one) {
          for (let count = 0; count < one.packets; count += 1) {
            world.say(said, { bytes: 4 + (said % 900) });
            said += 1;
          }
        } else {
          nowMs += one.passMs;
          world.until(nowMs);
        }
      }
      world.rules();
      world.until(nowMs);
      expect(world.numbers()).toEqual(Array.from({ length: said }, (_, number) => number));
      expect(world.pair()).toMatchObject({ lost: 0, overflowed: 0, waitingPackets: 0, waitingBytes: 0, sent: said });
    }),
    { numRuns: 300 },
  );
});

test('every packet that came is accounted for, whatever the rules', async () => {
  await fc.assert(
    fc.property(fc.array(anyRule, { maxLength: 6 }), fc.integer({ min: 1, max: 200 }), (rules, packets) => {
      const world = virtualNetwork();
      world.rules(...rules.map((rule, place) => placed(`rule-${place}`, rule)));
      for (let number = 0; number < packets; number += 1) {
        world.say(number);
        world.until(number);
      }
      const { packets: came, doubled, lost, overflowed, sent, waitingPackets, rules: byRule } = world.pair();
      expect(came).toBe(packets);
      expect(came + doubled).toBe(lost + overflowed + sent + waitingPackets);
      expect(lost).toBe(byRule.reduce((sum, rule) => sum + rule.lost, 0));
      expect(sent).toBe(world.arrivals.length);
    }),
  );
});

test('a packet that is held back is overtaken by later ones, and by no more than it was told', () => {
  const world = virtualNetwork();
  world.rules(placed('r', { kind: 'packet-reordering', share: 0.2, byMs: 20 }));
  for (let number = 0; number < 500; number += 1) {
    world.until(number);
    world.say(number);
  }
  world.until(1_000);
  const late = world.arrivals.filter(({ number, atMs }) => atMs > number);
  expect(late.length).toBe(world.pair().rules[0]!.effects);
  expect(Math.max(...late.map(({ number, atMs }) => atMs - number))).toBeLessThan(20);
  expect(world.arrivals.filter(({ number }, place) => number > (world.arrivals[place + 1]?.number ?? 1e9))).not.toEqual(
    [],
  );
});

test('a packet that nothing holds goes at once, whatever is held back', () => {
  const world = virtualNetwork();
  world.rules(placed('r', { kind: 'packet-reordering', share: 0.5, byMs: 1_000 }));
  const heldBack = (): number => world.pair().rules[0]!.effects;
  for (let number = 0; number < 100; number += 1) {
    world.say(number);
    expect(world.arrivals.length).toBe(number + 1 - heldBack());
  }
  expect(heldBack()).toBeGreaterThan(0);
});

test('more than a direction holds is lost, and said', () => {
  const world = virtualNetwork();
  world.rules(placed('d', delay(1_000)));
  const bytes = 1_438;
  const most = Math.floor(mostWaitingBytes / (bytes + 62));
  for (let number = 0; number < most + 10; number += 1) {
    world.say(number, { bytes });
  }
  expect(world.pair()).toMatchObject({ waitingPackets: most, overflowed: 10, lost: 0 });
});

test('a link that is none is refused before anything changes', () => {
  const world = virtualNetwork();
  world.rules(placed('cut', { kind: 'cut' }));
  expect(() => world.rules(placed('d', delay(5)), placed('x', delay(5), [{ from: 'n1', to: 'n9' }]))).toThrow(
    'There is no link from n1 to n9',
  );
  world.say(1);
  expect(world.pair()).toMatchObject({ lost: 1, rules: [{ id: 'cut' }] });
});

test('a rule that stays goes on counting, and one that is changed begins anew', () => {
  const world = virtualNetwork();
  world.rules(placed('loss', loss(1)), placed('d', delay(5)));
  world.say(1);
  world.rules(placed('loss', { share: 1, kind: 'packet-loss' }), placed('d', delay(6)));
  world.say(2);
  expect(world.pair().rules).toMatchObject([
    { id: 'loss', packets: 2, effects: 2 },
    { id: 'd', packets: 1 },
  ]);
});
