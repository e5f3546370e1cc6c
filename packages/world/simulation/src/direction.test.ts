import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { LinkRule } from './link-rule.ts';
import { bytesOf, connectedWorld, say } from './testing/ears.ts';
import type { World } from './world.ts';

const steady = { delayMs: 1, jitterMs: 0, loss: 0, duplicate: 0, reorder: 0 };
const untilMs = (world: World, ms: number) => world.run({ untilMs: world.clock.monotonicMs() + ms });
const messages = (lines: readonly string[] | undefined) => (lines ?? []).filter((line) => line.includes(': '));

/** Sends so many messages under a rule, a millisecond apart, and gives back what came and when. */
function under(rule: LinkRule, count: number, size = 4): { came: string[]; atMs: number[]; world: World } {
  const { world, heard } = connectedWorld({ link: steady, transport: { silenceDetectedMs: 1e9 } });
  const imposed = world.network.impose(0, 1, rule);
  const atMs: number[] = [];
  for (let number = 0; number < count; number += 1) {
    world.clock.after(number, () => say(world, 0, 1, `${number}`.padStart(size, '0')));
  }
  const startMs = world.clock.monotonicMs();
  let seen = 0;
  world.run({
    untilMs: startMs + 60_000,
    until: () => {
      for (; seen < messages(heard[1]).length; seen += 1) {
        atMs.push(world.clock.monotonicMs() - startMs);
      }
      return false;
    },
  });
  expect(imposed.count().messages).toBeGreaterThan(0);
  return { came: messages(heard[1]), atMs, world };
}

describe('a rule on one direction of a link', () => {
  test('acts on this direction alone, and no more once it is lifted', () => {
    const { world, heard } = connectedWorld({ link: steady });
    const imposed = world.network.impose(0, 1, { kind: 'message-loss', share: 1 });
    say(world, 0, 1, 'lost');
    say(world, 1, 0, 'back');
    say(world, 0, 2, 'elsewhere');
    untilMs(world, 10);
    expect(heard).toEqual([['1: back'], [], ['0: elsewhere']]);
    expect(imposed.count()).toEqual({ messages: 1, bytes: 4, effects: 1, heldBytes: 0 });

    imposed.lift();
    say(world, 0, 1, 'through');
    untilMs(world, 10);
    expect(heard[1]).toEqual(['0: through']);
    expect(world.network.rules(0, 1)).toEqual([]);
  });

  test('hits only messages that begin with certain bytes, and all probes', () => {
    const { world, heard } = connectedWorld({ link: steady });
    world.network.impose(0, 1, { kind: 'message-loss', share: 1, only: [...bytesOf('am')] });
    for (const text of ['one', 'apple', 'more', 'times']) say(world, 0, 1, text);
    const took: number[] = [];
    world.network.probe(0, 1).send((ms) => took.push(ms));
    untilMs(world, 100);
    expect([heard[1], took]).toEqual([['0: one', '0: times'], []]);
  });

  test('delays by what it says, in order', () => {
    const { came, atMs } = under({ kind: 'delay', delayMs: 40, jitterMs: 10, distribution: 'uniform' }, 200);
    expect(came).toHaveLength(200);
    expect(came).toEqual(came.toSorted());
    const delays = atMs.map((ms, number) => ms - number - 1);
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(39.99);
    expect(Math.max(...delays)).toBeLessThanOrEqual(50.01);
  });

  test('lets a bucket of bytes through at once, and the rest at its rate', () => {
    const { atMs } = under({ kind: 'bandwidth', bytesPerSecond: 10_000, burstBytes: 1_000 }, 30, 100);
    expect(atMs.slice(0, 10).every((ms, number) => ms < number + 3)).toBe(true);
    // 20 further messages of 100 bytes at 10 bytes a millisecond.
    expect(atMs.at(-1)).toBeGreaterThan(190);
    expect(atMs.at(-1)).toBeLessThan(215);
  });

  test('lets consensus by, past the bulk that waits for a narrow link, and floods it with what nobody hears', () => {
    const { world, heard } = connectedWorld({ link: steady });
    world.network.impose(0, 1, { kind: 'bandwidth', bytesPerSecond: 100_000, burstBytes: 1_000 });
    const flood = world.network.impose(0, 1, {
      kind: 'message-flood',
      bytesPerSecond: 1_000_000,
      messageBytes: 16_384,
    });
    untilMs(world, 500);
    const { network } = world.node(0);
    expect(network.waiting(1).bulk).toBeGreaterThan(400_000);
    network.send(1, bytesOf('vote'), 'consensus');
    // 32 KiB may be in flight, at 100 bytes a millisecond.
    untilMs(world, 335);
    expect(messages(heard[1])).toEqual(['0: vote']);

    untilMs(world, 2_000);
    expect(network.waiting(1).bulk).toBeLessThanOrEqual(512 * 1024);
    expect(flood.count().effects).toBeGreaterThan(100);
    flood.lift();
    const { effects } = flood.count();
    untilMs(world, 1_000);
    expect(flood.count().effects).toBe(effects);
    expect(messages(heard[1])).toEqual(['0: vote']);
  });

  test('stalls over lost packets as TCP does, and loses nothing', () => {
    const { came, atMs } = under({ kind: 'packet-loss', share: 0.3, retransmitMs: 50 }, 100);
    expect(came).toHaveLength(100);
    expect(came).toEqual(came.toSorted());
    expect(Math.max(...atMs)).toBeGreaterThan(100 + 50);
  });

  test('loses, doubles and reorders messages in about the share that it says', () => {
    expect(under({ kind: 'message-loss', share: 0.3 }, 1_000).came.length).toBeGreaterThan(600);
    expect(under({ kind: 'message-loss', share: 0.3 }, 1_000).came.length).toBeLessThan(800);
    expect(under({ kind: 'message-duplication', share: 0.2 }, 1_000).came.length).toBeGreaterThan(1_100);
    const { came } = under({ kind: 'message-reordering', share: 0.2, byMs: 20 }, 500);
    expect(came).toHaveLength(500);
    expect(came).not.toEqual(came.toSorted());
  });

  test('flips one bit of a message, and leaves the sender’s bytes as they are', () => {
    const { world } = connectedWorld({ link: steady });
    world.network.impose(0, 1, { kind: 'message-corruption', share: 1 });
    const sent = bytesOf('whole');
    const before = [...sent];
    let came: Uint8Array | null = null;
    world.node(1).network.listen({
      onMessage: (_, message) => {
        came = message;
      },
      onConnected() {},
      onDisconnected() {},
    });
    world.node(0).network.send(1, sent);
    untilMs(world, 10);
    expect([...sent]).toEqual(before);
    const flipped = [...(came as unknown as Uint8Array)].map((byte, place) => byte ^ (before[place] as number));
    expect(flipped.filter((bits) => bits !== 0).map((bits) => Math.log2(bits) % 1)).toEqual([0]);
  });

  test('breaks connections: at once, or after so many bytes; a new one follows', () => {
    const { world, heard } = connectedWorld({ link: steady });
    const reset = world.network.impose(0, 1, { kind: 'reset' });
    untilMs(world, 100);
    expect(heard[0]).toEqual(['-1', '+1']);
    say(world, 0, 1, 'again');
    untilMs(world, 100);
    expect(heard[0]).toEqual(['-1', '+1', '-1', '+1']);
    expect(messages(heard[1])).toEqual([]);
    reset.lift();

    world.network.impose(0, 1, { kind: 'limit', bytes: 10 });
    say(world, 0, 1, '12345');
    say(world, 0, 1, '67890');
    untilMs(world, 10);
    say(world, 0, 1, 'x');
    untilMs(world, 100);
    expect(messages(heard[1])).toEqual(['0: 12345', '0: 67890']);
    expect(heard[0]?.slice(4)).toEqual(['-1', '+1']);
  });

  test('holds and lets go in turns while it flaps', () => {
    const { world, heard } = connectedWorld({ link: steady, transport: { silenceDetectedMs: 1_000 } });
    const flapping = world.network.impose(0, 1, { kind: 'cut', flapping: { cutMs: 100, wholeMs: 50 } });
    say(world, 0, 1, 'first');
    untilMs(world, 99);
    expect(heard[1]).toEqual([]);
    untilMs(world, 30);
    expect(heard[1]).toEqual(['0: first']);
    untilMs(world, 50);
    say(world, 0, 1, 'second');
    untilMs(world, 30);
    expect(heard[1]).toEqual(['0: first']);
    expect(flapping.count().heldBytes).toBe(6);
    flapping.lift();
    untilMs(world, 10);
    expect(heard[1]).toEqual(['0: first', '0: second']);
  });

  test('goes on with what it delayed as soon as it is lifted, in order, and leaves other rules in place', () => {
    const { world, heard } = connectedWorld({ link: steady });
    const slow = world.network.impose(0, 1, { kind: 'delay', delayMs: 5_000, jitterMs: 0, distribution: 'uniform' });
    world.network.impose(0, 1, { kind: 'delay', delayMs: 20, jitterMs: 0, distribution: 'uniform' });
    say(world, 0, 1, 'a');
    untilMs(world, 50);
    say(world, 0, 1, 'b');
    expect(slow.count().heldBytes).toBe(2);
    slow.lift();
    untilMs(world, 5);
    expect(heard[1]).toEqual(['0: a']);
    untilMs(world, 20);
    expect(heard[1]).toEqual(['0: a', '0: b']);
  });

  test('notices the end of a connection late where it says so', () => {
    const { world, heard } = connectedWorld({ link: steady });
    world.network.impose(1, 0, { kind: 'slow-close', delayMs: 500 });
    world.crash(1);
    untilMs(world, 100);
    expect([heard[0], heard[2]]).toEqual([[], ['-1']]);
    untilMs(world, 500);
    expect(heard[0]).toEqual(['-1']);
  });

  test.each([
    [{ kind: 'message-loss', share: 1.2 }, 'The share of a "message-loss" has to be from 0 to 1, not 1.2.'],
    [
      { kind: 'delay', delayMs: Number.NaN, jitterMs: 0, distribution: 'uniform' },
      'The delayMs of a "delay" has to be 0 or more, not NaN.',
    ],
    [
      { kind: 'bandwidth', bytesPerSecond: 0, burstBytes: 1 },
      'The bytesPerSecond of a "bandwidth" has to be above 0, not 0.',
    ],
    [{ kind: 'cut', flapping: { cutMs: -1, wholeMs: 1 } }, 'The cutMs of a "cut" has to be above 0, not -1.'],
  ] as const)('is refused when it cannot be: %j', (rule, message) => {
    const { world } = connectedWorld();
    expect(() => world.network.impose(0, 1, rule)).toThrow(message);
    expect(() => world.network.impose(0, 9, { kind: 'cut' })).toThrow('no link from node 0 to node 9 among 3 nodes');
    expect(world.network.rules(0, 1)).toEqual([]);
  });

  test('never loses a message, however rules that only hold and delay come and go', async () => {
    const rule = fc.constantFrom<LinkRule>(
      { kind: 'cut' },
      { kind: 'stall' },
      { kind: 'cut', flapping: { cutMs: 7, wholeMs: 3 } },
      { kind: 'delay', delayMs: 30, jitterMs: 20, distribution: 'normal' },
      { kind: 'bandwidth', bytesPerSecond: 2_000, burstBytes: 10 },
      { kind: 'packet-loss', share: 0.4, retransmitMs: 10 },
      { kind: 'slow-close', delayMs: 10 },
    );
    const action = fc.record({ rule, lasts: fc.integer({ min: 0, max: 60 }), waitMs: fc.integer({ min: 0, max: 20 }) });
    await fc.assert(
      fc.property(fc.integer(), fc.array(action, { maxLength: 15 }), (seed, actions) => {
        const { world, heard } = connectedWorld({ seed, transport: { silenceDetectedMs: 1e9 } });
        const sent: string[] = [];
        for (const { rule: imposed, lasts, waitMs } of actions) {
          const { lift } = world.network.impose(0, 1, imposed);
          world.clock.after(lasts, lift);
          sent.push(`0: ${sent.length}`);
          say(world, 0, 1, `${sent.length - 1}`);
          untilMs(world, waitMs);
        }
        untilMs(world, 20_000);
        expect(heard[1]).toEqual(sent);
      }),
      { numRuns: 60 },
    );
  });
});

describe('a probe', () => {
  test('measures what the rules do to a link, beside its nodes', () => {
    const { world, heard } = connectedWorld({ link: steady });
    world.network.impose(0, 1, { kind: 'delay', delayMs: 30, jitterMs: 0, distribution: 'uniform' });
    const took: number[] = [];
    const probe = world.network.probe(0, 1);
    probe.send((ms) => took.push(ms));
    untilMs(world, 100);
    expect(took).toEqual([31]);
    expect(heard[1]).toEqual([]);

    world.network.impose(0, 1, { kind: 'reset' });
    probe.send((ms) => took.push(ms));
    untilMs(world, 100);
    expect([took.length, probe.isBroken]).toEqual([1, true]);
  });
});
