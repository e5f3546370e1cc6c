import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { PacketRule } from './packet-rule.ts';
import type { PlacedRule } from './rule-on-pair.ts';
import { drawing, holding } from './testing/packet-rules.ts';
import { numbered, packetOf } from './testing/packets.ts';
import { back, delay, loss, placed, there, virtualNetwork } from './testing/virtual-network.ts';

/** Sends so many packets, 1 ms apart, under these rules; what each rule did with which packet, and what arrived. */
function story(seed: string, rules: readonly PlacedRule[], packets: number) {
  const world = virtualNetwork(seed);
  world.rules(...rules);
  const acted = rules.map((): boolean[] => []);
  for (let number = 0; number < packets; number += 1) {
    const before = world.pair().rules;
    world.say(number, { bytes: 40 + (number % 60) });
    for (const [place, { effects }] of world.pair().rules.entries()) {
      acted[place]!.push(effects > before[place]!.effects);
    }
    world.until(number + 1);
  }
  world.until(100_000);
  const arrived = world.arrivals.map(({ number, atMs, packet }) => [number, atMs, Buffer.from(packet).toString('hex')]);
  return { acted, arrived, counters: world.pair() };
}

const someRules = fc
  .array(fc.oneof(drawing, holding), { minLength: 1, maxLength: 5 })
  .map((rules) => rules.map((rule, place) => placed(`rule-${place}`, rule)));

test('the same seed decides the same, and another seed does not', async () => {
  await fc.assert(
    fc.property(fc.string(), someRules, (seed, rules) => {
      expect(story(seed, rules, 60)).toEqual(story(seed, rules, 60));
    }),
  );
  const half = [placed('loss', loss(0.5))];
  expect(story('one', half, 100).acted).not.toEqual(story('other', half, 100).acted);
});

test('a rule taken away leaves the decisions of the others as they were', async () => {
  const several = fc
    .array(drawing, { minLength: 2, maxLength: 5 })
    .map((rules) => rules.map((rule, place) => placed(`rule-${place}`, rule)));
  await fc.assert(
    fc.property(several, fc.nat(), (rules, which) => {
      const gone = which % rules.length;
      const all = story('seed', rules, 80).acted;
      const rest = story(
        'seed',
        rules.filter((_, place) => place !== gone),
        80,
      ).acted;
      expect(rest).toEqual(all.filter((_, place) => place !== gone));
    }),
  );
});

test('a rule taken away in the midst leaves the decisions of the others as they were', () => {
  const kept = placed('kept', loss(0.3));
  const lost = (withOther: boolean): readonly number[] => {
    const world = virtualNetwork();
    world.rules(kept, ...(withOther ? [placed('other', { kind: 'packet-duplication', share: 0.5 })] : []));
    for (let number = 0; number < 100; number += 1) {
      if (number === 50) {
        world.rules(kept);
      }
      world.say(number);
    }
    return [...new Set(world.numbers())];
  };
  expect(lost(true)).toEqual(lost(false));
});

test('directions and kinds draw from streams of their own', () => {
  const world = virtualNetwork();
  world.rules(placed('loss', loss(0.5), [there, back]), placed('again', loss(0.5)));
  const lost = { there: '', back: '', again: '' };
  for (let number = 0; number < 200; number += 1) {
    const before = { there: world.pair().rules, back: world.pair(back).rules };
    world.say(number);
    world.inner.receive(packetOf({ from: 2, to: 1, payload: numbered(number) }), 1, 0);
    lost.there += world.pair().rules[0]!.effects - before.there[0]!.effects;
    lost.again += world.pair().rules[1]!.effects - before.there[1]!.effects;
    lost.back += world.pair(back).rules[0]!.effects - before.back[0]!.effects;
  }
  expect(new Set(Object.values(lost)).size).toBe(3);
});

test('loss, duplication, reordering and corruption hit the share that they are told, within its binomial interval', () => {
  const packets = 5_000;
  const kinds = [
    (value: number): PacketRule => ({ kind: 'packet-loss', share: value }),
    (value: number): PacketRule => ({ kind: 'packet-duplication', share: value }),
    (value: number): PacketRule => ({ kind: 'packet-reordering', share: value, byMs: 10 }),
    (value: number): PacketRule => ({ kind: 'packet-corruption', share: value, where: 'frame' }),
  ];
  for (const kind of kinds) {
    for (const value of [0, 0.01, 0.05, 0.5, 1]) {
      const world = virtualNetwork();
      world.rules(placed('rule', kind(value)));
      for (let number = 0; number < packets; number += 1) {
        world.until(number);
        world.say(number);
      }
      const { effects } = world.pair().rules[0]!;
      // Five standard deviations: wrong once in two million.
      const most = 5 * Math.sqrt(packets * value * (1 - value));
      expect(Math.abs(effects - packets * value), kind(value).kind).toBeLessThanOrEqual(most);
    }
  }
});

test('lost packets are lost one by one: runs of them are as long as chance makes them', () => {
  const world = virtualNetwork();
  world.rules(placed('loss', loss(0.3)));
  for (let number = 0; number < 20_000; number += 1) {
    world.say(number);
  }
  const numbers = world.numbers();
  const bothLost = numbers.filter((number, place) => number - (numbers[place - 1] ?? -1) > 2).length;
  // The chance of a gap of two or more before one that arrived is the share of loss, squared.
  expect(bothLost / numbers.length).toBeGreaterThan(0.08);
  expect(bothLost / numbers.length).toBeLessThan(0.1);
});

test('jitter keeps the order, unless the rule says that it may not', () => {
  const inOrder = (mayReorder: boolean): boolean => {
    const world = virtualNetwork();
    world.rules(placed('jitter', delay(5, 40, mayReorder)));
    for (let number = 0; number < 100; number += 1) {
      world.say(number);
      world.until(number);
    }
    world.until(1_000);
    const numbers = world.numbers();
    expect([...numbers].sort((one, other) => one - other)).toEqual(Array.from({ length: 100 }, (_, number) => number));
    return numbers.every((number, place) => number === place);
  };
  expect(inOrder(false)).toBe(true);
  expect(inOrder(true)).toBe(false);
});

test('corruption flips exactly one bit, however many rules strike, in the payload of IP where it is told so', async () => {
  await fc.assert(
    fc.property(
      fc.constantFrom('payload' as const, 'frame' as const),
      fc.string(),
      fc.integer({ min: 4, max: 100 }),
      fc.subarray(['a', 'b', 'c'], { minLength: 1 }),
      (where, seed, bytes, ids) => {
        const world = virtualNetwork(seed);
        world.rules(
          ...ids.map((id, place) => ({ ...placed(id, { kind: 'packet-corruption', share: 1, where }), seed: place })),
        );
        const sent = packetOf({ from: 1, to: 2, payload: numbered(0, bytes) });
        world.say(0, { bytes });
        const { packet } = world.arrivals[0]!;
        sent[6] = 2;
        const differing = [...packet].flatMap((byte, place) =>
          byte === sent[place] ? [] : [{ place, by: byte ^ sent[place]! }],
        );
        expect(differing).toHaveLength(1);
        expect(Math.log2(differing[0]!.by) % 1).toBe(0);
        expect(differing[0]!.place).toBeGreaterThanOrEqual(where === 'payload' ? 42 : 8);
      },
    ),
  );
});

test('delays have the distribution that they are told', () => {
  const drawn = (distribution: 'uniform' | 'normal' | 'pareto'): readonly number[] => {
    const world = virtualNetwork();
    world.rules(placed('d', { kind: 'delay', delayMs: 100, jitterMs: 20, distribution, mayReorder: true }));
    for (let number = 0; number < 5_000; number += 1) {
      world.say(number);
    }
    world.until(100_000);
    return world.arrivals.map(({ atMs }) => atMs).sort((one, other) => one - other);
  };
  const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

  const uniform = drawn('uniform');
  expect([uniform[0]! >= 100, uniform.at(-1)! <= 120]).toEqual([true, true]);
  expect(Math.abs(mean(uniform) - 110)).toBeLessThan(0.5);
  const normal = drawn('normal');
  expect(normal[0]).toBeGreaterThanOrEqual(40);
  expect(Math.abs(mean(normal) - 100)).toBeLessThan(1.5);
  const pareto = drawn('pareto');
  expect(pareto[0]).toBeGreaterThanOrEqual(100);
  expect(Math.abs(mean(pareto) - 120)).toBeLessThan(3);
  expect(pareto.at(-1)).toBeGreaterThan(220);
});

test('a share of the connections is hit, each wholly and in both directions alike', () => {
  const world = virtualNetwork();
  world.rules(placed('cut', { kind: 'cut' }, [there, back], 0.5));
  const isHit = (port: number): readonly boolean[] => {
    const fates: boolean[] = [];
    for (let count = 0; count < 3; count += 1) {
      const before = world.arrivals.length;
      world.say(1, { ports: [port, 80] });
      fates.push(world.arrivals.length === before);
      world.inner.receive(packetOf({ from: 2, to: 1, payload: numbered(2), ports: [80, port] }), 1, 0);
      fates.push(world.arrivals.length === before + (fates.at(-1) ? 0 : 1));
    }
    return fates;
  };
  const connections = Array.from({ length: 400 }, (_, index) => isHit(30_000 + index));
  expect(connections.every((fates) => new Set(fates).size === 1)).toBe(true);
  const hit = connections.filter(([fate]) => fate).length;
  expect(Math.abs(hit - 200)).toBeLessThan(50);
});
