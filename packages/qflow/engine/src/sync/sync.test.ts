import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import type { Message } from '../consensus/messages.ts';
import { contradictions } from '../consensus/testing/small-cluster.ts';
import { consensusLogName } from '../consensus/vote-log.ts';
import type { Answer } from '../ledger/answer.ts';
import { type Death, dyingStorage } from './testing/dying-storage.ts';
import { forgedContent, lyingPeer } from './testing/lying-peer.ts';
import { SyncingCluster } from './testing/syncing-cluster.ts';

type Settings = NonNullable<ConstructorParameters<typeof SyncingCluster>[0]>;

const votes = (cluster: SyncingCluster) => cluster.traced.filter(({ event }) => event === 'vote');

/** A cluster in which node 3 is dead and has missed more than the others keep. */
function leftBehind(settings: Settings = {}, isWiped = true): SyncingCluster {
  const cluster = new SyncingCluster(settings);
  expect(cluster.writes(20, 0)).toBe(true);
  cluster.crash(3);
  if (isWiped) {
    cluster.wipe(3);
  }
  expect(cluster.writes(40, 0)).toBe(true);
  return cluster;
}

const hasSynced = (cluster: SyncingCluster) => () => cluster.of('sync-finished', 3).length > 0;

/** Node 3 is a member again: level with the others, voting, and true to what it said before. */
function isWhole(cluster: SyncingCluster): void {
  expect(cluster.writes(10, 0, 60_000)).toBe(true);
  expect(cluster.agrees(60_000)).toBe(true);
  expect(cluster.until(() => cluster.node(3).status().condition === 'voting', 60_000)).toBe(true);
  expect(contradictions(votes(cluster))).toEqual([]);
  expect(cluster.of('halted')).toEqual([]);
  const roots = new Map<unknown, unknown>();
  for (const { height, stateRoot } of cluster.of('finalized')) {
    expect(roots.get(height) ?? stateRoot).toBe(stateRoot);
    roots.set(height, stateRoot);
  }
}

describe('a node that is further behind than its peers keep blocks', () => {
  test.each([
    ['with its disk lost', true],
    ['with an old log', false],
  ])('%s takes a snapshot in pieces from all peers, then blocks, and votes again', (_how, isWiped) => {
    const cluster = leftBehind({}, isWiped);
    cluster.restart(3);
    expect(cluster.until(hasSynced(cluster))).toBe(true);
    isWhole(cluster);

    const [planned] = cluster.of('sync-planned', 3);
    const chunks = cluster.of('chunk', 3);
    expect(chunks.length).toBeGreaterThan(5);
    expect(chunks.reduce((sum, { pieces }) => sum + (pieces as number), 0)).toBe(planned?.of);
    expect(chunks.at(-1)?.index).toBe(planned?.of);
    expect(new Set(cluster.of('chunk', 3).map(({ peer }) => peer)).size).toBe(3);
    expect(cluster.of('bad-message')).toEqual([]);
  });

  test('goes on at the chunk at which it was killed, again and again, and fetches none twice', () => {
    const cluster = leftBehind({ link: { delayMs: 10 } });
    let kills = 0;
    let isDue = true;
    cluster.world.onTrace(({ node, event }) => {
      if (node === 3 && event === 'chunk' && kills < 5 && !isDue) {
        isDue = true;
        kills += 1;
        cluster.crash(3);
        cluster.world.clock.after(50, () => cluster.restart(3));
      } else if (node === 3 && event === 'chunk') {
        isDue = false;
      }
    });
    cluster.restart(3);
    expect(cluster.until(hasSynced(cluster))).toBe(true);
    isWhole(cluster);

    expect(kills).toBe(5);
    const chunks = cluster.of('chunk', 3);
    expect(chunks.reduce((sum, { pieces }) => sum + (pieces as number), 0)).toBe(chunks.at(-1)?.of);
    const resumed = cluster.of('sync-resumed', 3).map(({ have }) => have as number);
    expect(resumed).toEqual([1, 3, 5, 7, 9].map((place) => chunks[place]?.index));
    expect(cluster.of('sync-started', 3).length).toBe(1);
  });

  test('gives what a silent peer was asked for to another one', () => {
    const cluster = leftBehind({ link: { delayMs: 5 } });
    cluster.restart(3);
    expect(cluster.until(() => cluster.of('sync-planned', 3).length > 0)).toBe(true);
    cluster.world.pause(1);
    const silentFromMs = cluster.world.clock.monotonicMs();
    expect(cluster.until(hasSynced(cluster))).toBe(true);
    // Within two ticks of 60 ms; its question counts as lost after three.
    expect(cluster.world.clock.monotonicMs() - silentFromMs).toBeLessThan(140);
    cluster.world.resume(1);
    isWhole(cluster);
  });

  test('syncs while the others go on writing, though snapshots come and go', () => {
    const cluster = leftBehind({ link: { delayMs: 15 }, snapshots: { everyBlocks: 4, pieceBytes: 60 } });
    cluster.restart(3);
    for (let round = 0; round < 40 && !hasSynced(cluster)(); round += 1) {
      expect(cluster.writes(5, 0)).toBe(true);
    }
    expect(hasSynced(cluster)()).toBe(true);
    isWhole(cluster);
  });

  test('syncs over links that lose, repeat and reorder messages', async () => {
    await fc.assert(
      fc.property(fc.nat(10_000), fc.boolean(), (seed, isWiped) => {
        const cluster = leftBehind(
          { seed, link: { delayMs: 5, jitterMs: 20, loss: 0.15, duplicate: 0.1, reorder: 0.2 } },
          isWiped,
        );
        cluster.restart(3);
        // Where messages get lost, a peer may still have every block that it missed: then it needs no snapshot.
        const votes = () => cluster.node(3).status().condition === 'voting';
        expect(cluster.until(() => hasSynced(cluster)() || votes(), 60_000)).toBe(true);
        isWhole(cluster);
      }),
      { numRuns: seedCount(3, 8), examples: [[4265, false]] },
    );
  }, 600_000);

  test('does not give up a snapshot that its peers have, though a third of all messages is lost', () => {
    for (let seed = 1; seed <= seedCount(2, 8); seed += 1) {
      const link = { delayMs: 5, jitterMs: 10, loss: 0.3 };
      const cluster = leftBehind({ seed, link, snapshots: { everyBlocks: 30 } });
      cluster.restart(3);
      expect(cluster.until(hasSynced(cluster), 60_000), `seed ${seed}`).toBe(true);
      expect(cluster.of('sync-abandoned', 3), `seed ${seed}`).toEqual([]);
      isWhole(cluster);
    }
  });

  test('is joined by the other one of two lost disks among seven', () => {
    const cluster = new SyncingCluster({ nodes: 7 });
    expect(cluster.writes(10, 0)).toBe(true);
    for (const index of [3, 5]) {
      cluster.crash(index);
      cluster.wipe(index);
    }
    expect(cluster.writes(30, 0)).toBe(true);
    cluster.restart(3);
    cluster.restart(5);
    expect(cluster.until(() => [3, 5].every((index) => cluster.of('sync-finished', index).length > 0))).toBe(true);
    isWhole(cluster);
    expect(cluster.until(() => cluster.node(5).status().condition === 'voting')).toBe(true);
  });
});

const changed = (message: Message, change: (content: Uint8Array) => Uint8Array): Message =>
  message.type === 'chunk'
    ? { ...message, pieces: message.pieces.map((piece) => ({ ...piece, content: change(piece.content) })) }
    : message;

describe('a peer that lies about its snapshot', () => {
  /** What node 1 says instead, once the snapshot is asked for. */
  let offers = 0;
  const lies: Record<string, (message: Message) => Message | null> = {
    'forged pieces': (message) => changed(message, (content) => forgedContent(content)),
    'garbage for pieces': (message) => changed(message, () => Uint8Array.of(1, 2, 3)),
    'another piece': (message) => changed(message, () => new Uint8Array(1)),
    'a manifest that lacks a piece': (message) =>
      message.type === 'manifest'
        ? { ...message, manifest: { ...message.manifest, outline: message.manifest.outline.slice(1) } }
        : message,
    'a manifest with another schedule': (message) =>
      message.type === 'manifest'
        ? {
            ...message,
            manifest: {
              ...message.manifest,
              schedule: {
                ...message.manifest.schedule,
                standings: message.manifest.schedule.standings.map((standing) => ({
                  ...standing,
                  suspendedUntil: 2 ** 40,
                })),
              },
            },
          }
        : message,
    'a snapshot far ahead that does not exist': (message) =>
      message.type === 'snapshot-offer' ? { ...message, height: message.height + 1_000_000 } : message,
    'again and again that it has what does not exist': (message) => {
      const digest = new Uint8Array(32).fill(7);
      return message.type === 'vote' || message.type === 'certificates' || message.type === 'blocks'
        ? { type: 'snapshot-offer', height: 1_000_000, digest }
        : message.type === 'no-snapshot'
          ? null
          : message;
    },
    'each time that it has something else that does not exist': (message) => {
      offers += 1;
      const digest = new Uint8Array(32).fill(offers % 256);
      return message.type === 'no-snapshot' || message.type === 'snapshot-offer' || message.type === 'blocks'
        ? { type: 'snapshot-offer', height: 1_000_000, digest }
        : message;
    },
    nothing: (message) => (message.type === 'chunk' || message.type === 'manifest' ? null : message),
  };

  test.each(Object.keys(lies))('that says %s harms nobody', (name) => {
    for (let seed = 1; seed <= 4; seed += 1) {
      const lie = lies[name] as (message: Message) => Message | null;
      const cluster = leftBehind({
        seed,
        wrap: (index, ports) => (index === 1 ? lyingPeer(ports, lie) : ports),
      });
      // The Byzantine node is the first that is asked, whoever else could be.
      cluster.restart(3);
      expect(cluster.until(hasSynced(cluster), 60_000), `seed ${seed}`).toBe(true);
      isWhole(cluster);
      if (name.startsWith('forged') || name.startsWith('garbage')) {
        expect(cluster.of('bad-chunk', 3).map(({ peer }) => peer)).toEqual([1]);
      }
    }
  });
});

describe('an honest peer', () => {
  const another = new Uint8Array(32).fill(7);

  /** What comes late, of a snapshot that the node asked for before and does not any more. */
  const late: Record<string, (message: Message) => Message> = {
    chunk: (message) =>
      message.type === 'chunk'
        ? ({ ...changed(message, (content) => forgedContent(content)), digest: another } as Message)
        : message,
    manifest: (message) =>
      message.type === 'manifest'
        ? {
            ...message,
            manifest: {
              ...message.manifest,
              headers: message.manifest.headers.map((header, place) =>
                place === 0 ? { ...header, stateRoot: another } : header,
              ),
            },
          }
        : message,
  };

  test.each(Object.keys(late))('whose %s of an earlier snapshot comes late is not blamed for it', (name) => {
    const cluster = leftBehind({
      wrap: (index, ports) => (index === 1 ? lyingPeer(ports, late[name] as (message: Message) => Message) : ports),
    });
    cluster.restart(3);
    expect(cluster.until(hasSynced(cluster), 60_000)).toBe(true);
    isWhole(cluster);
    expect(cluster.of('bad-message')).toEqual([]);
    expect(cluster.of('bad-chunk')).toEqual([]);
  });
});

describe('a node that dies while it takes, writes or fetches a snapshot', () => {
  const deaths = fc.record({
    call: fc.constantFrom<Death['call']>('append', 'sync', 'replace'),
    side: fc.constantFrom<Death['side']>('before', 'after'),
    nth: fc.integer({ min: 1, max: 60 }),
  });

  /** Node 3 dies at that moment of a life in which it takes snapshots of its own, or of one in which it fetches one. */
  function lifeWithDeath(seed: number, death: Death, fetches: boolean): { cluster: SyncingCluster; died: boolean } {
    let died = false;
    let lives = 0;
    const wrap: Settings['wrap'] = (index, ports) => {
      lives += index === 3 ? 1 : 0;
      if (index !== 3 || lives !== (fetches ? 2 : 1)) {
        return ports;
      }
      const dies = (): void => {
        died = true;
        cluster.crash(3);
        cluster.world.clock.after(100, () => cluster.restart(3));
      };
      return { ...ports, storage: dyingStorage(ports.storage, death, dies) };
    };
    const cluster: SyncingCluster = new SyncingCluster({ seed, wrap, link: { delayMs: 3, jitterMs: 6, loss: 0.05 } });
    if (fetches) {
      cluster.writes(20, 0);
      cluster.crash(3);
      cluster.wipe(3);
      cluster.writes(30, 0);
      cluster.restart(3);
    }
    cluster.writes(30, 0);
    cluster.wait(300);
    return { cluster, died };
  }

  test('comes back as a member, whatever it was writing: logs open, votes stand, and the state is the others’', async () => {
    await fc.assert(
      fc.property(fc.nat(1_000), deaths, fc.boolean(), (seed, death, fetches) => {
        const { cluster } = lifeWithDeath(seed, death, fetches);
        expect(cluster.of('log-set-aside')).toEqual([]);
        isWhole(cluster);
      }),
      { numRuns: seedCount(8, 40) },
    );
  }, 600_000);

  test('really dies there in most of these runs', async () => {
    const outcomes = (await fc.sample(fc.tuple(fc.nat(1_000), deaths, fc.boolean()), { numRuns: 16, seed: 11 })).map(
      ([seed, death, fetches]) => lifeWithDeath(seed, death, fetches).died,
    );
    expect(outcomes.filter(Boolean).length).toBeGreaterThan(8);
  }, 600_000);
});

describe('what a node keeps', () => {
  test('is bounded: blocks in memory and records on disk, however long it runs', () => {
    const cluster = new SyncingCluster();
    const held: number[] = [];
    for (let round = 0; round < 6; round += 1) {
      expect(cluster.writes(25, 0)).toBe(true);
      cluster.wait(200);
      held.push(cluster.world.disk(0).contents().get(consensusLogName) ?? 0);
    }
    // A block with its certificates is four records or five; a snapshot is due every eight blocks.
    expect(Math.max(...held)).toBeLessThan(100);
    expect(cluster.of('snapshot-taken', 0).length).toBeGreaterThan(10);
    expect(cluster.of('log-compacted', 0).length).toBe(cluster.of('snapshot-taken', 0).length);
  });

  test('is the same snapshots at every node', () => {
    const cluster = new SyncingCluster({ nodes: 7, link: { jitterMs: 10 } });
    expect(cluster.writes(60, 0)).toBe(true);
    cluster.wait(500);
    const heights = cluster.indices().map((index) => cluster.of('snapshot-taken', index).map(({ height }) => height));
    expect(new Set(heights.map((of) => of.join(' '))).size).toBe(1);
    expect(heights[0]?.length).toBeGreaterThan(3);
  });

  test('answers a request whose block is gone with what is surely known, and no more', () => {
    const cluster = new SyncingCluster();
    let first: Answer | undefined;
    const asked = cluster.submit(0, { kind: 'write', key: 'k', value: 'a' }, (answer) => {
      first = answer;
    });
    const brief = { ...asked, sequence: 1_000_000, expiresAfterView: cluster.node(0).status().view + 4 };
    cluster.node(0).submit(brief, () => {});
    expect(cluster.until(() => first !== undefined)).toBe(true);
    expect(cluster.writes(30, 0)).toBe(true);
    cluster.wait(300);
    cluster.crash(2);
    cluster.restart(2);

    const ask = (request: typeof asked): Answer | undefined => {
      let heard: Answer | undefined;
      cluster.node(2).submit(request, (answer) => {
        heard = answer;
      });
      return heard;
    };
    expect(first).toMatchObject({ outcome: 'ok' });
    expect(ask(asked)).toEqual({ outcome: 'info', reason: 'proof-gone', result: { kind: 'written', version: 1 } });
    expect(ask(brief)).toEqual({ outcome: 'info', reason: 'forgotten', result: null });
  });
});

describe('a log that is damaged in its middle', () => {
  test.each([consensusLogName, 'snapshot-0', 'snapshot-1'])(
    'is set aside (%s), and made up for by the peers',
    (name) => {
      const cluster = leftBehind({}, false);
      const disk = cluster.world.disk(3);
      disk.damage(name, 0);
      cluster.restart(3);
      expect(cluster.of('log-set-aside', 3)).toEqual([{ log: name, offset: 0, keptAs: `${name}.damaged-1` }]);
      expect(disk.contents().get(`${name}.damaged-1`)).toBeGreaterThan(0);
      // Votes may be lost with the log of votes alone.
      const isObserving = name === consensusLogName;
      expect(cluster.node(3).status().condition).toBe(isObserving ? 'observing' : 'voting');
      // What is final before it has heard how far the others are tells nothing of the votes that it may have lost.
      expect(!isObserving || cluster.until(() => cluster.of('observing', 3).length > 0)).toBe(true);
      isWhole(cluster);
    },
  );
});
