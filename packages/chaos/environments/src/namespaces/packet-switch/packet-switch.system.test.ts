import * as fc from 'fast-check';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { PacketRule } from './packet-rule.ts';
import { PacketSwitchFailed } from './packet-switch.ts';
import type { PairCounters } from './pair.ts';
import type { PlacedRule } from './rule-on-pair.ts';
import type { PeerReply } from './testing/peer/orders.ts';
import { openRig, type Rig, whyNoWire } from './testing/rig.ts';

const lacking = await whyNoWire();
const names = ['n1', 'n2', 'n3'];
const there = { from: 'n1', to: 'n2' };
const back = { from: 'n2', to: 'n1' };

const placed = (id: string, rule: PacketRule, links = [there, back]): PlacedRule => ({
  id,
  rule,
  links,
  seed: 1,
  connectionShare: 1,
});
const delay = (delayMs: number): PacketRule => ({
  kind: 'delay',
  delayMs,
  jitterMs: 0,
  distribution: 'uniform',
  mayReorder: false,
});

describe(lacking === null ? 'real TCP through the packet switch' : `skipped: ${lacking}`, {
  skip: lacking !== null,
}, () => {
  let rig: Rig;

  beforeAll(async () => {
    rig = await openRig(names);
  });
  afterAll(async () => {
    await rig?.close();
  });
  beforeEach(() => rig.packetSwitch.setRules([]));

  const set = (...rules: readonly PlacedRule[]): Promise<void> => rig.packetSwitch.setRules(rules);
  const exchange = (bytes: number): Promise<PeerReply> => rig.tell('n1', 'n2', { order: 'exchange', bytes });
  const pairOf = async ({ from, to }: { readonly from: string; readonly to: string }): Promise<PairCounters> =>
    (await rig.packetSwitch.counters()).pairs.find((pair) => pair.from === from && pair.to === to)!;

  /** The quickest round trips: what other work on this machine delays is not looked at. */
  async function quickestMs(from: string, to: string, count = 40): Promise<number> {
    const reply = await rig.tell(from, to, { order: 'round-trips', count, everyMs: 1 });
    if (!('tookMs' in reply)) {
      throw new Error(JSON.stringify(reply));
    }
    return reply.tookMs.toSorted((one, other) => one - other)[Math.floor(reply.tookMs.length / 10)]!;
  }

  test('says back what it hears, byte for byte, and loses no packet by itself', async () => {
    const bytes = 5_000_000;
    expect(await exchange(bytes)).toEqual({ same: bytes, other: 0 });
    const counters = await rig.packetSwitch.counters();
    expect(counters.strays).toBe(0);
    for (const pair of counters.pairs) {
      expect(pair).toMatchObject({ lost: 0, overflowed: 0, sent: pair.packets, waitingPackets: 0 });
    }
    expect((await pairOf(there)).bytes).toBeGreaterThan(bytes);
    expect(await pairOf({ from: 'n1', to: 'n3' })).toMatchObject({ packets: 0 });
  });

  test('delays one link as long as it is told, each direction by itself, and no other link', async () => {
    await set(placed('both', delay(10)), placed('there', delay(15), [there]));
    const delayedMs = await quickestMs('n1', 'n2');
    // 10 there, 15 more there, 10 back; each packet goes at the nearest millisecond.
    expect(delayedMs).toBeGreaterThan(34);
    await expect.poll(() => quickestMs('n1', 'n3')).toBeLessThan(34);
    await set();
    await expect.poll(() => quickestMs('n1', 'n2')).toBeLessThan(34);
  });

  test('loses, doubles, damages and reorders packets, of which TCP lets no byte through', async () => {
    const rules = [
      placed('loss', { kind: 'packet-loss', share: 0.05 }),
      placed('twice', { kind: 'packet-duplication', share: 0.1 }),
      // Once a packet: the sum that TCP checks may not show two flips.
      placed('frame', { kind: 'packet-corruption', share: 0.02, where: 'frame' }),
      placed('order', { kind: 'packet-reordering', share: 0.1, byMs: 4 }),
      placed('delay', delay(2)),
    ];
    await set(...rules);
    expect(await exchange(1_000_000)).toEqual({ same: 1_000_000, other: 0 });
    for (const link of [there, back]) {
      const { packets, rules: counters } = await pairOf(link);
      // What comes back acknowledges as many at once as a busy machine has let arrive.
      expect(packets).toBeGreaterThan(100);
      for (const [place, share] of [0.05, 0.1, 0.02, 0.1].entries()) {
        const { packets: seen, effects } = counters[place]!;
        // Five standard deviations of a binomial distribution.
        expect(Math.abs(effects - seen * share)).toBeLessThan(5 * Math.sqrt(seen * share * (1 - share)));
      }
    }
  });

  test('a damaged payload is as good as lost: TCP sees it and sends again', async () => {
    await set(placed('all', { kind: 'packet-corruption', share: 1, where: 'payload' }, [there]));
    expect(await rig.tell('n1', 'n2', { order: 'connect', withinMs: 300 })).toEqual({ failed: 'late' });
    expect((await pairOf(there)).corrupted).toBeGreaterThan(0);
  });

  test('a cut of one direction stops what goes that way, and TCP goes on after it', async () => {
    await set(placed('cut', { kind: 'cut' }, [there]));
    // Connections of earlier tests may send a packet until the cut is in force.
    const before = { there: (await pairOf(there)).sent, back: (await pairOf(back)).sent };
    const held = exchange(100_000);
    await expect.poll(async () => (await pairOf(there)).rules[0]?.lost).toBeGreaterThan(0);
    // The other way is whole, and so is the way to others: n2 is heard, and not answered.
    expect(await rig.tell('n2', 'n1', { order: 'connect', withinMs: 200 })).toEqual({ failed: 'late' });
    expect(await rig.tell('n3', 'n2', { order: 'connect', withinMs: 2_000 })).toEqual({ tookMs: [] });
    expect((await pairOf(there)).sent).toBe(before.there);
    expect((await pairOf(back)).sent).toBeGreaterThan(before.back);
    await set();
    expect(await held).toEqual({ same: 100_000, other: 0 });
  });

  test('a stall lets connections be made and nothing be said', async () => {
    await set(placed('stall', { kind: 'stall' }));
    expect(await rig.tell('n1', 'n2', { order: 'connect', withinMs: 2_000 })).toEqual({ tookMs: [] });
    const held = exchange(10_000);
    await expect.poll(async () => (await pairOf(there)).rules[0]?.lost).toBeGreaterThan(1);
    await set();
    expect(await held).toEqual({ same: 10_000, other: 0 });
  });

  test('a bandwidth holds bytes to so many a second', async () => {
    await set(
      placed('narrow', { kind: 'bandwidth', bytesPerSecond: 500_000, burstBytes: 10_000, queueBytes: 65_536 }, [there]),
    );
    const startMs = performance.now();
    expect(await exchange(400_000)).toEqual({ same: 400_000, other: 0 });
    expect(performance.now() - startMs).toBeGreaterThan(780);
  });

  test('refuses in one line what is no rule or no link, and goes on as it was', async () => {
    await set(placed('delay', delay(1)));
    await expect(set(placed('x', delay(-1)))).rejects.toThrow(
      'The packet switch refuses: The rule "delay": delayMs has to be 0 or more, not -1.',
    );
    await expect(set(placed('x', delay(1), [{ from: 'n1', to: 'n9' }]))).rejects.toThrow(PacketSwitchFailed);
    expect((await pairOf(there)).rules).toMatchObject([{ id: 'delay' }]);
  });

  const rule = fc.oneof(
    fc.constant<PacketRule>({ kind: 'cut' }),
    fc.constant<PacketRule>({ kind: 'cut', flapping: { cutMs: 4, wholeMs: 6 } }),
    fc.constant<PacketRule>({ kind: 'stall' }),
    fc.record<PacketRule & { kind: 'delay' }>({
      kind: fc.constant('delay'),
      delayMs: fc.nat(10),
      jitterMs: fc.nat(10),
      distribution: fc.constantFrom('uniform', 'normal', 'pareto'),
      mayReorder: fc.boolean(),
    }),
    fc.constant<PacketRule>({ kind: 'bandwidth', bytesPerSecond: 5e6, burstBytes: 5_000, queueBytes: 65_536 }),
    fc.constantFrom(0.05, 0.3).map<PacketRule>((share) => ({ kind: 'packet-loss', share })),
    fc.constant<PacketRule>({ kind: 'packet-duplication', share: 0.3 }),
    fc.constant<PacketRule>({ kind: 'packet-reordering', share: 0.3, byMs: 6 }),
    fc.constantFrom('payload' as const, 'frame' as const).map<PacketRule>((where) => ({
      kind: 'packet-corruption',
      share: 0.05,
      where,
    })),
  );
  const change = fc.record({
    id: fc.constantFrom('a', 'b', 'c', 'd'),
    rule: fc.option(rule),
    links: fc.subarray([there, back], { minLength: 1 }),
    waitMs: fc.nat(8),
  });

  test('whatever rules come, change and go under load, every byte arrives, both ways, and nothing hangs', async () => {
    let acted = 0;
    let exchanges = 0;
    await fc.assert(
      fc.property(fc.array(change, { minLength: 50, maxLength: 50 }), async (changes) => {
        await set();
        let isOver = false;
        const bytes = 150_000;
        const load = (async () => {
          while (!isOver) {
            expect(await exchange(bytes)).toEqual({ same: bytes, other: 0 });
            exchanges += 1;
          }
        })();
        const rules = new Map<string, PlacedRule>();
        for (const { id, rule: next, links, waitMs } of changes) {
          rules.delete(id);
          if (next !== null) {
            rules.set(id, placed(id, next, links));
          }
          await set(...rules.values());
          await new Promise((resolve) => setTimeout(resolve, waitMs));
          for (const pair of (await rig.packetSwitch.counters()).pairs) {
            acted += pair.rules.reduce((sum, { effects }) => sum + effects, 0);
          }
        }
        isOver = true;
        await set();
        await load;
        for (const { packets, doubled, lost, overflowed, sent, waitingPackets } of (await rig.packetSwitch.counters())
          .pairs) {
          expect(packets + doubled).toBe(lost + overflowed + sent + waitingPackets);
        }
      }),
      { numRuns: 8, plugins: [fc.interruptAfterTimeLimit(60_000)] },
    );
    expect(exchanges).toBeGreaterThanOrEqual(8);
    // The rules did something to these bytes: without that, nothing is shown.
    expect(acted).toBeGreaterThan(50);
  }, 120_000);
});

test('the process of the switch ends with what tells it what to do', { skip: lacking !== null }, async () => {
  const rig = await openRig(['n1']);
  const { pid } = rig.packetSwitch.process;
  expect(() => process.kill(pid, 0)).not.toThrow();
  await rig.close();
  expect(() => process.kill(pid, 0)).toThrow('ESRCH');
  await expect(rig.packetSwitch.counters()).rejects.toThrow('its process has ended');
});
