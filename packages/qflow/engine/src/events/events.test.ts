import type { Network } from '@qflow/ports';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import { decode, encode } from '../codec/codec.ts';
import { broadcastBounds } from './event.ts';
import { type BroadcastMessage, broadcastMessageCodec } from './message.ts';
import { broadcastLogName } from './record.ts';
import { BroadcastCluster, disorderOf } from './testing/broadcast-cluster.ts';

const nodes = [0, 1, 2, 3];
/** Every message late by its own time, so that many overtake each other. */
const disorder = { loss: 0.2, duplication: 0.2, reorder: 0.5, delayMs: 5, jitterMs: 60 };

describe('broadcast events', () => {
  test('are delivered where they are published at once, and soon on every node', () => {
    const cluster = new BroadcastCluster();
    expect(cluster.say(0, 'a')).toMatchObject({ outcome: 'ok', id: cluster.delivered(0)[0]?.id });
    cluster.wait(100);
    expect(nodes.map((node) => cluster.payloads(node))).toEqual([['a'], ['a'], ['a'], ['a']]);
  });

  test('carry the clock of what their node had delivered', () => {
    const cluster = new BroadcastCluster();
    cluster.say(0, 'question');
    cluster.wait(100);
    cluster.say(1, 'answer');
    cluster.wait(100);
    const [question, answer] = cluster.delivered(3);
    expect(question).toMatchObject({ place: 1, sender: 0, clock: { [question?.writer as string]: 1 } });
    expect(answer).toMatchObject({ place: 2, sender: 1, clock: { ...question?.clock, [answer?.writer as string]: 1 } });
    expect(cluster.delivered(3, 1)).toEqual([answer]);
  });

  test('come in causal order over links that lose, double and disorder messages', () => {
    const cluster = new BroadcastCluster({ link: disorder });
    for (let number = 0; number < 40; number += 1) {
      cluster.say(number % 4, `${number}`);
    }
    cluster.converge(60_000);
    for (const node of nodes) {
      expect(cluster.payloads(node)).toHaveLength(40);
      expect(disorderOf(cluster.delivered(node))).toBeNull();
    }
  });

  test('go on on both sides of a partition, and are all on every node after it', () => {
    const cluster = new BroadcastCluster();
    cluster.say(0, 'before');
    cluster.converge();
    cluster.part([0]);
    expect(cluster.say(0, 'alone')).toMatchObject({ outcome: 'ok' });
    for (let number = 0; number < 200; number += 1) {
      cluster.publish(1 + (number % 3), `${number}`);
      cluster.wait(5);
    }
    cluster.wait(1_000);
    expect(cluster.payloads(0)).toEqual(['before', 'alone']);
    cluster.heal([0]);
    cluster.converge();
    for (const node of nodes) {
      expect(cluster.payloads(node)).toHaveLength(202);
      expect(disorderOf(cluster.delivered(node))).toBeNull();
    }
    expect(cluster.said('events-caught-up').length).toBeGreaterThan(0);
  });

  test('come from another peer where the one that was asked does not answer', () => {
    const silent = (network: Network): Network => ({
      ...network,
      send: (to, bytes, traffic) =>
        decode(broadcastMessageCodec, bytes).type === 'events-given' || network.send(to, bytes, traffic),
    });
    for (const seed of nodes) {
      const cluster = new BroadcastCluster({ seed, wrap: (network, self) => (self === 0 ? silent(network) : network) });
      cluster.part([3]);
      cluster.say(0, 'a');
      cluster.wait(100);
      cluster.heal([3]);
      cluster.wait(2_000);
      expect(cluster.payloads(3)).toEqual(['a']);
    }
  });

  test('that were acknowledged or shown survive a crash that takes everything that was not synced', () => {
    const cluster = new BroadcastCluster();
    cluster.say(1, 'theirs');
    cluster.wait(100);
    cluster.part([0]);
    cluster.say(0, 'own');
    const shown = cluster.delivered(0);
    cluster.world.crash(0, { unsynced: 'lost' });
    cluster.restart(0);
    expect(cluster.delivered(0)).toEqual(shown);
    cluster.say(0, 'later');
    const [own, later] = cluster.delivered(0).slice(1);
    expect(later?.clock[own?.writer as string]).toBe(2);
    cluster.heal([0]);
    cluster.converge();
    expect(cluster.payloads(2)).toEqual(['theirs', 'own', 'later']);
  });

  test('of a node that lost its disk are taken for new ones, and it gets the old ones back', () => {
    const cluster = new BroadcastCluster();
    cluster.say(0, 'old');
    cluster.converge();
    cluster.part([0]);
    cluster.world.crash(0);
    cluster.world.disk(0).wipe();
    cluster.restart(0);
    cluster.say(0, 'new');
    cluster.heal([0]);
    cluster.converge();
    expect(cluster.payloads(0)).toEqual(['new', 'old']);
    expect(cluster.payloads(1)).toEqual(['old', 'new']);
  });

  test('come from the peers when the log was damaged', () => {
    const cluster = new BroadcastCluster();
    ['a', 'b', 'c'].map((payload) => cluster.say(0, payload));
    cluster.converge();
    cluster.world.crash(0);
    cluster.world.disk(0).damage(broadcastLogName, 1);
    cluster.restart(0);
    expect(cluster.said('log-set-aside').at(-1)).toMatchObject({ node: 0, value: { log: 'broadcast' } });
    cluster.converge();
    expect(cluster.payloads(0)).toEqual(['a', 'b', 'c']);
  });

  test('cost nothing while all nodes have delivered the same', () => {
    const eventsOf = (cluster: BroadcastCluster): number => {
      cluster.wait(5_000);
      const before = cluster.world.eventsExecuted;
      cluster.wait(60_000);
      return cluster.world.eventsExecuted - before;
    };
    const cluster = new BroadcastCluster();
    cluster.say(0, 'a');
    cluster.converge();
    // The transport's own signs of life are all that there is.
    expect(eventsOf(cluster)).toBe(eventsOf(new BroadcastCluster()));
  });

  test('that the disk refuses are in doubt and not shown until it takes them, and later ones surely did not happen', () => {
    const cluster = new BroadcastCluster();
    cluster.say(0, 'a');
    cluster.world.disk(0).set({ failure: { code: 'EIO', on: ['sync'], after: 0, share: 1, halfWritten: false } });
    expect(cluster.say(0, 'b')).toEqual({ outcome: 'info', reason: 'storage-failed' });
    expect(cluster.say(0, 'c')).toEqual({ outcome: 'fail', reason: 'storage-failed' });
    expect(cluster.payloads(0)).toEqual(['a']);
    expect(cluster.said('storage-failed').at(-1)).toMatchObject({ node: 0, value: { code: 'EIO', log: 'broadcast' } });

    cluster.say(1, 'd');
    cluster.world.disk(0).failWrites(null);
    cluster.converge();
    expect(cluster.payloads(0)).toEqual(['a', 'b', 'd']);
    expect([...cluster.payloads(2)].sort()).toEqual(['a', 'b', 'd']);
    cluster.world.crash(0, { unsynced: 'lost' });
    cluster.restart(0);
    expect(cluster.payloads(0)).toEqual(['a', 'b', 'd']);
    expect(cluster.say(0, 'e')).toMatchObject({ outcome: 'ok' });
  });
});

describe('whatever happens', () => {
  const node = fc.integer({ min: 0, max: 3 });
  const action = fc.oneof(
    { weight: 8, arbitrary: fc.record({ kind: fc.constant('publish' as const), node }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('part' as const), node, other: node }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('heal' as const), node }) },
    {
      weight: 2,
      arbitrary: fc.record({ kind: fc.constant('crash' as const), node, calls: fc.integer({ min: 0, max: 30 }) }),
    },
    {
      weight: 3,
      arbitrary: fc.record({ kind: fc.constant('wait' as const), forMs: fc.integer({ min: 1, max: 1_500 }) }),
    },
  );

  test('every node delivers every acknowledged event once and in causal order, and takes back nothing that it showed', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 1_000_000 }),
        fc.array(action, { minLength: 5, maxLength: 40 }),
        (seed, actions) => {
          const cluster = new BroadcastCluster({ seed, link: { ...disorder, loss: 0.1 } });
          const published: ReturnType<BroadcastCluster['publish']>[] = [];
          const parted: number[][] = [];
          const shown = nodes.map(() => [] as string[]);
          const look = () =>
            nodes.forEach((index) => {
              if (cluster.world.isAlive(index)) {
                const ids = cluster.delivered(index).map(({ id }) => id);
                expect(ids.slice(0, shown[index]?.length)).toEqual(shown[index]);
                shown[index] = ids;
              }
            });
          const healAll = () => {
            for (const aside of parted.splice(0)) {
              cluster.heal(aside);
            }
          };
          const revive = (index: number) => {
            cluster.world.crashAfterCalls(index, null);
            if (!cluster.world.isAlive(index)) {
              cluster.restart(index);
            }
          };
          actions.forEach((one, number) => {
            if (one.kind === 'publish' && cluster.world.isAlive(one.node)) {
              published.push(cluster.publish(one.node, `${number}`));
            } else if (one.kind === 'part') {
              parted.push([one.node, one.other]);
              cluster.part([one.node, one.other]);
            } else if (one.kind === 'heal') {
              healAll();
              revive(one.node);
            } else if (one.kind === 'crash' && cluster.world.isAlive(one.node)) {
              cluster.world.crashAfterCalls(one.node, one.calls, { unsynced: 'lost' });
            } else if (one.kind === 'wait') {
              cluster.wait(one.forMs);
              look();
            }
          });
          healAll();
          nodes.forEach(revive);
          cluster.converge(120_000);
          look();

          const all = [...cluster.payloads(0)].sort();
          expect(new Set(all).size).toBe(all.length);
          for (const index of nodes) {
            expect([...cluster.payloads(index)].sort()).toEqual(all);
            expect(disorderOf(cluster.delivered(index))).toBeNull();
          }
          for (const { answer, payload } of published) {
            if (answer?.outcome === 'ok') {
              expect(all).toContain(payload);
            }
          }
          expect(cluster.said('event-refused')).toEqual([]);
        },
      ),
      { numRuns: seedCount(10, 2_000) },
    );
  }, 120_000);
});

describe('the bounds of broadcast', () => {
  test('a node that was away for longer than events are kept goes on after the gap, and says so', () => {
    const cluster = new BroadcastCluster({ settings: { keptEvents: 10 } });
    cluster.part([3]);
    cluster.wait(1_000);
    cluster.say(3, 'alone');
    for (let number = 0; number < 25; number += 1) {
      cluster.say(0, `${number}`);
    }
    cluster.heal([3]);
    cluster.converge();
    expect(cluster.payloads(3)).toEqual(['alone', ...Array.from({ length: 10 }, (_, index) => `${index + 15}`)]);
    expect(cluster.said('events-missed').map(({ node }) => node)).toContain(3);
    expect(cluster.payloads(0).at(-1)).toBe('alone');

    cluster.world.crash(3, { unsynced: 'lost' });
    cluster.restart(3);
    cluster.say(3, 'again');
    cluster.converge();
    expect(cluster.payloads(1).slice(-2)).toEqual(['alone', 'again']);
  });

  test('a node reports a gap before it stores it, so that a crash cannot hide the gap', () => {
    const cluster = new BroadcastCluster({ settings: { keptEvents: 10 } });
    cluster.part([3]);
    cluster.wait(1_000);
    for (let number = 0; number < 25; number += 1) cluster.say(0, `${number}`);
    cluster.world.disk(3).failWrites('EIO');
    cluster.heal([3]);
    cluster.wait(10_000);

    expect(cluster.payloads(3)).toEqual([]);
    expect(cluster.said('events-missed').map(({ node }) => node)).toContain(3);
  });

  test('the log is made shorter, and places stay what they were', () => {
    const cluster = new BroadcastCluster({ settings: { keptEvents: 10 } });
    for (let number = 1; number <= 50; number += 1) {
      cluster.say(0, `${number}`);
    }
    cluster.wait(100);
    expect(cluster.said('events-compacted').filter(({ node }) => node === 1).length).toBeGreaterThan(2);
    const before = cluster.view(1).delivered(0, 100);
    expect(before.oldest).toBe(41);
    expect(before.events.map(({ place, payload }) => `${place}` === payload)).toEqual(Array(10).fill(true));
    cluster.world.crash(1, { unsynced: 'lost' });
    cluster.restart(1);
    expect(cluster.view(1).delivered(0, 100)).toEqual(before);
  });

  test('so many wait for the disk, and one more is refused', () => {
    const cluster = new BroadcastCluster();
    const heard = Array.from({ length: 1_025 }, (_, number) => cluster.publish(0, `${number}`));
    cluster.wait(100);
    expect(heard.map(({ answer }) => answer?.outcome)).toEqual([...Array(1_024).fill('ok'), 'fail']);
  });

  test('a text that is too long is refused by name', () => {
    const tooLong = 'x'.repeat(broadcastBounds.payloadBytes + 1);
    expect(() => new BroadcastCluster().publish(0, tooLong)).toThrow(/payload: has to be 0 to 4096 bytes/);
  });
});

/** A node says something else than it means to. */
function lying(
  lie: (message: BroadcastMessage) => BroadcastMessage,
  byzantineNode = 3,
): (network: Network, self: number) => Network {
  return (network, self) =>
    self !== byzantineNode
      ? network
      : {
          ...network,
          send: (to, bytes, ...more) =>
            network.send(to, encode(broadcastMessageCodec, lie(decode(broadcastMessageCodec, bytes))), ...more),
          waiting: (to) => network.waiting(to),
          connected: () => network.connected(),
          listen: (listener) => network.listen(listener),
          close: () => network.close(),
        };
}

describe('a faulty peer', () => {
  const writerOf = { 1: 128 + 1, nobody: 128 + 77 };
  const pushed = (writer: number) => (message: BroadcastMessage) =>
    message.type === 'event'
      ? { ...message, event: { writer, clock: [{ writer, count: 1 }], payload: 'forged' } }
      : message;

  test.each([
    ['an event of another node', pushed(writerOf[1]), /is an event of node 1/],
    ['an event of nobody', pushed(writerOf.nobody), /is an event of node 77/],
    [
      'an event that does not count itself',
      (message: BroadcastMessage) =>
        message.type === 'event' ? { ...message, event: { ...message.event, clock: [] } } : message,
      /does not count itself/,
    ],
  ])('that pushes %s is refused, and asked for what it really has', (_, lie, reason) => {
    const cluster = new BroadcastCluster({ wrap: lying(lie) });
    cluster.say(3, 'honest');
    cluster.converge();
    expect(cluster.said('event-refused')[0]?.value).toEqual({ from: 3, reason: expect.stringMatching(reason) });
    expect(cluster.payloads(0)).toEqual(['honest']);
  });

  test.each([
    ['events without their causes', 1, 'gave events without those that came before them'],
    ['nothing of what it says it has', 100, 'gave nothing, and says that it has more'],
  ])('that gives %s is asked no more, and the others are', (_, kept, reason) => {
    const keepsSome = (message: BroadcastMessage) =>
      message.type === 'events-given' ? { ...message, events: message.events.slice(kept) } : message;
    const cluster = new BroadcastCluster({ wrap: lying(keepsSome, 1) });
    cluster.part([0]);
    cluster.wait(1_000);
    for (let number = 0; number < 10; number += 1) {
      cluster.say(1, `${number}`);
    }
    cluster.wait(100);
    // Only the Byzantine node is left for node 0 to ask.
    cluster.world.crash(2);
    cluster.world.crash(3);
    cluster.heal([0]);
    cluster.wait(3_000);
    expect(cluster.payloads(0)).toEqual([]);
    expect(cluster.said('event-refused').map(({ value }) => value)).toEqual([{ from: 1, reason }]);
    cluster.restart(2);
    cluster.restart(3);
    cluster.converge();
    expect(cluster.payloads(0)).toHaveLength(10);
  });

  test('that claims events which this node never published is not believed', () => {
    const own: number[] = [];
    const cluster = new BroadcastCluster({
      wrap: lying((message) => {
        if (message.type !== 'events-clock') {
          return message;
        }
        own.push(...message.clock.map(({ writer }) => writer));
        return { ...message, clock: message.clock.map(({ writer, count }) => ({ writer, count: count + 1_000 })) };
      }),
    });
    cluster.say(0, 'a');
    cluster.wait(3_000);
    expect(own.length).toBeGreaterThan(0);
    expect(
      cluster.said('event-refused').map(({ node, value }) => [node, (value as { reason: string }).reason]),
    ).toContainEqual([0, 'counts events of this node that it never published']);
    cluster.say(0, 'b');
    cluster.wait(100);
    expect(cluster.payloads(1)).toEqual(['a', 'b']);
  });
});
