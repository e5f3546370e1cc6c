import type { Network } from '@qflow/ports';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { applyUpdate, Doc, encodeStateAsUpdate } from 'yjs';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import { decode, encode } from '../codec/codec.ts';
import { type DocumentAnswer, documentBounds } from './document.ts';
import { type DocumentMessage, documentMessageCodec } from './message.ts';
import { documentsLogName } from './record.ts';
import { DocumentCluster } from './testing/document-cluster.ts';

const ok = { outcome: 'ok' };

describe('documents', () => {
  test('an update is answered, and soon read on every node', () => {
    const cluster = new DocumentCluster();
    expect(cluster.set(0, 'plan', { a: '1' })).toEqual(ok);
    expect(cluster.entries(0, 'plan')).toEqual({ a: '1' });
    cluster.wait(100);
    for (const index of [0, 1, 2, 3]) {
      expect(cluster.entries(index, 'plan')).toEqual({ a: '1' });
    }
  });

  test('both sides of a partition go on, and have the changes of both after it', () => {
    const cluster = new DocumentCluster();
    cluster.set(0, 'plan', { shared: 'before' });
    cluster.converge();
    cluster.part([0]);
    expect(cluster.set(0, 'plan', { a: 'alone' })).toEqual(ok);
    expect(cluster.set(1, 'plan', { b: 'with others', shared: null })).toEqual(ok);
    expect(cluster.set(2, 'other', { c: 'new' })).toEqual(ok);
    cluster.wait(2_000);
    expect(cluster.entries(0, 'plan')).toEqual({ a: 'alone', shared: 'before' });
    cluster.heal([0]);
    cluster.converge();
    expect(cluster.entries(0, 'plan')).toEqual({ a: 'alone', b: 'with others' });
    expect(cluster.entries(3, 'plan')).toEqual({ a: 'alone', b: 'with others' });
    expect(cluster.entries(0, 'other')).toEqual({ c: 'new' });
    expect(cluster.said('documents-merged').length).toBeGreaterThan(0);
  });

  test('of two changes of one entry on two sides the same one stays everywhere', () => {
    const cluster = new DocumentCluster();
    cluster.part([0, 1]);
    cluster.set(0, 'plan', { a: 'left' });
    cluster.set(3, 'plan', { a: 'right' });
    cluster.heal([0, 1]);
    cluster.converge();
    const kept = cluster.entries(0, 'plan');
    expect(['left', 'right']).toContain(kept?.a);
    expect([1, 2, 3].map((index) => cluster.entries(index, 'plan'))).toEqual([kept, kept, kept]);
    const digests = cluster.said('replica').map(({ value }) => (value as { digest: string }).digest);
    expect(new Set(digests.slice(-4)).size).toBe(1);
  });

  test('an entry that is replaced over and over is never gone, whatever order the changes come in', () => {
    const cluster = new DocumentCluster({ link: { delayMs: 5, jitterMs: 40, reorder: 0.5, loss: 0.1 } });
    cluster.set(0, 'plan', { title: 'first' });
    cluster.converge();
    const missing: string[] = [];
    const look = (): boolean => {
      for (const node of [0, 1, 2, 3]) {
        if (cluster.entries(node, 'plan')?.title === undefined) {
          missing.push(`${cluster.world.clock.monotonicMs()} ms: node ${node}`);
        }
      }
      return false;
    };
    for (let number = 0; number < 60; number += 1) {
      if (number === 20) {
        cluster.part([0]);
      }
      if (number === 40) {
        cluster.heal([0]);
      }
      cluster.update(number % 4, 'plan', { title: `${number}` });
      cluster.wait(20, look);
    }
    cluster.converge();
    expect(missing).toEqual([]);
  });

  test('what was acknowledged survives a crash that takes everything that was not synced', () => {
    const cluster = new DocumentCluster();
    cluster.part([0]);
    cluster.set(0, 'plan', { a: '1' });
    cluster.world.crash(0, { unsynced: 'lost' });
    cluster.restart(0);
    expect(cluster.entries(0, 'plan')).toEqual({ a: '1' });
    cluster.heal([0]);
    cluster.converge();
    expect(cluster.entries(2, 'plan')).toEqual({ a: '1' });
  });

  test('what a node has taken in from others survives a crash, once all have compared', () => {
    const cluster = new DocumentCluster();
    cluster.set(0, 'plan', { a: '1' });
    cluster.converge();
    cluster.part([1]);
    cluster.world.crash(1, { unsynced: 'lost' });

    expect(cluster.world.disk(1).contents().get('documents')).toBe(cluster.world.disk(0).contents().get('documents'));
    cluster.restart(1);
    expect(cluster.entries(1, 'plan')).toEqual({ a: '1' });
  });

  test('a node that lost its disk and goes on writes under another number, and all come to the same', () => {
    const cluster = new DocumentCluster();
    cluster.set(0, 'plan', { a: '1', b: '1' });
    cluster.converge();
    cluster.part([0]);
    cluster.world.crash(0);
    cluster.world.disk(0).wipe();
    cluster.restart(0);
    expect(cluster.set(0, 'plan', { a: 'after', c: 'after' })).toEqual(ok);
    cluster.heal([0]);
    cluster.converge();
    expect(cluster.entries(0, 'plan')).toEqual(cluster.entries(1, 'plan'));
    expect(cluster.entries(1, 'plan')).toMatchObject({ b: '1', c: 'after' });
  });

  test('updates that were lost on the way are asked for', () => {
    const cluster = new DocumentCluster({
      link: { loss: 0.5, duplication: 0.2, reorder: 0.5, delayMs: 5, jitterMs: 30 },
    });
    for (let number = 0; number < 20; number += 1) {
      cluster.set(number % 4, `d${number % 3}`, { [`f${number}`]: `${number}` });
    }
    cluster.converge(60_000);
    const all = ['d0', 'd1', 'd2'].flatMap((name) => Object.keys(cluster.entries(3, name) ?? {}));
    expect(all.length).toBe(20);
  });

  test('with the same everywhere nothing is said and no timer runs', () => {
    const cluster = new DocumentCluster();
    cluster.set(0, 'plan', { a: '1' });
    cluster.converge();
    cluster.wait(5_000);
    const before = cluster.world.eventsExecuted;
    cluster.wait(60_000);
    // The transport's own signs of life are all that there is.
    const idle = new DocumentCluster();
    idle.wait(5_000);
    const idleBefore = idle.world.eventsExecuted;
    idle.wait(60_000);
    expect(cluster.world.eventsExecuted - before).toBe(idle.world.eventsExecuted - idleBefore);
  });

  test('a long document comes in pieces, and goes on where the link broke', () => {
    const asked: number[] = [];
    const wrap = watching(3, (message) => {
      if (message.type === 'document-wanted') {
        asked.push(message.offset);
      }
    });
    const cluster = new DocumentCluster({ settings: { pieceBytes: 1_000 }, wrap });
    cluster.part([3]);
    // A cut holds what is sent, until the link is taken for dead.
    cluster.wait(1_000);
    for (let number = 0; number < 30; number += 1) {
      cluster.set(0, 'long', { [`f${number}`]: 'x'.repeat(1_000) });
    }
    // Only one peer has it for node 3, so that there is one way for it to come.
    cluster.world.crash(1);
    cluster.world.crash(2);
    cluster.heal([3]);
    cluster.wait(10_000, () => (asked.at(-1) ?? 0) > 10_000);
    const before = asked.at(-1) as number;
    cluster.part([3]);
    cluster.wait(2_000);
    asked.length = 0;
    cluster.heal([3]);
    cluster.converge();
    expect(Object.keys(cluster.entries(3, 'long') ?? {}).length).toBe(30);
    expect(before).toBeGreaterThan(10_000);
    expect(Math.min(...asked)).toBeGreaterThanOrEqual(before);
  });

  test('the log is made shorter, and holds the same', () => {
    const cluster = new DocumentCluster({ nodes: 4, settings: { compactAfterBytes: 500 } });
    for (let number = 0; number < 60; number += 1) {
      cluster.set(0, 'plan', { a: `${number}`, [`f${number % 5}`]: `${number}` });
    }
    expect(cluster.said('documents-compacted').length).toBeGreaterThan(2);
    const before = cluster.entries(0, 'plan');
    cluster.part([0]);
    cluster.world.crash(0, { unsynced: 'lost' });
    cluster.restart(0);
    expect(cluster.entries(0, 'plan')).toEqual(before);
  });

  test('a log that was damaged is set aside, and the documents come from the peers', () => {
    const cluster = new DocumentCluster();
    for (let number = 0; number < 5; number += 1) {
      cluster.set(0, 'plan', { [`f${number}`]: '1' });
    }
    cluster.converge();
    cluster.world.crash(0);
    cluster.world.disk(0).damage(documentsLogName, 1);
    cluster.restart(0);
    expect(cluster.said('log-set-aside').at(-1)).toMatchObject({ node: 0, value: { log: 'documents' } });
    cluster.converge();
    expect(Object.keys(cluster.entries(0, 'plan') ?? {}).length).toBe(5);
  });

  test('a disk that refuses an update leaves it in doubt, and the later ones surely not done', () => {
    const cluster = new DocumentCluster();
    cluster.set(0, 'plan', { a: '1' });
    cluster.world.disk(0).set({ failure: { code: 'EIO', on: ['sync'], after: 0, share: 1, halfWritten: false } });
    expect(cluster.set(0, 'plan', { b: '1' })).toEqual({ outcome: 'info', reason: 'storage-failed' });
    expect(cluster.set(0, 'plan', { c: '1' })).toEqual({ outcome: 'fail', reason: 'storage-failed' });
    expect(cluster.node(0).isFailing).toBe(true);
    expect(cluster.said('storage-failed').at(-1)).toMatchObject({ node: 0, value: { code: 'EIO', log: 'documents' } });

    cluster.set(1, 'plan', { d: '1' });
    cluster.world.disk(0).failWrites(null);
    cluster.converge();
    // What was in doubt has happened, and what was refused has not.
    expect(cluster.entries(0, 'plan')).toEqual({ a: '1', b: '1', d: '1' });
    expect(cluster.set(0, 'plan', { e: '1' })).toEqual({ outcome: 'ok' });
  });

  test('a disk that refuses an update does not lose what came from peers before', () => {
    const cluster = new DocumentCluster();
    cluster.set(1, 'plan', { a: '1' });
    cluster.converge();
    cluster.world.disk(0).failWrites('ENOSPC');
    cluster.set(0, 'plan', { b: '1' });
    cluster.world.disk(0).failWrites(null);
    cluster.converge();

    cluster.part([0]);
    cluster.world.crash(0, { unsynced: 'kept' });
    cluster.restart(0);
    expect(cluster.entries(0, 'plan')).toEqual({ a: '1', b: '1' });
  });
});

describe('whatever happens', () => {
  const node = fc.integer({ min: 0, max: 3 });
  const action = fc.oneof(
    {
      weight: 8,
      arbitrary: fc.record({ kind: fc.constant('add' as const), node, document: fc.integer({ min: 0, max: 2 }) }),
    },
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

  test('all nodes end with the same, and every acknowledged entry is in it', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 1_000_000 }),
        fc.array(action, { minLength: 5, maxLength: 40 }),
        (seed, actions) => {
          const cluster = new DocumentCluster({
            seed,
            settings: { pieceBytes: 64, compactAfterBytes: 300 },
            link: { loss: 0.1, duplication: 0.1, reorder: 0.3, delayMs: 2, jitterMs: 20 },
          });
          const heard: { entry: string; document: string; answer?: DocumentAnswer }[] = [];
          const parted: number[][] = [];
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
            if (one.kind === 'add' && cluster.world.isAlive(one.node)) {
              const document = `d${one.document}`;
              const update = cluster.update(one.node, document, { [`e${number}`]: `${number}` });
              heard.push(Object.assign(update, { entry: `e${number}`, document }));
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
            }
          });
          healAll();
          [0, 1, 2, 3].forEach(revive);
          cluster.converge(120_000);

          for (const { answer, entry, document } of heard) {
            if (answer?.outcome === 'ok') {
              expect(Object.keys(cluster.entries(0, document) ?? {})).toContain(entry);
            }
          }
          for (const document of ['d0', 'd1', 'd2']) {
            const all = [0, 1, 2, 3].map((index) => cluster.entries(index, document));
            expect(new Set(all.map((entries) => JSON.stringify(entries))).size).toBe(1);
          }
          expect(cluster.said('document-refused')).toEqual([]);
        },
      ),
      { numRuns: seedCount(10, 2_000) },
    );
  }, 120_000);
});

describe('the bounds of documents', () => {
  test('a full document takes no more, whatever waits already', () => {
    const cluster = new DocumentCluster({ settings: { documentBytes: 10_000 } });
    const value = 'x'.repeat(4_000);
    const answers = [1, 2, 3].map((number) => cluster.update(0, 'plan', { [`f${number}`]: value }));
    cluster.wait(100);
    expect(answers.map(({ answer }) => answer?.outcome)).toEqual(['ok', 'ok', 'fail']);
    expect(cluster.set(0, 'plan', { f4: value })).toEqual({ outcome: 'fail', reason: 'document-full' });
    // What is overwritten takes no room.
    expect(cluster.set(0, 'plan', { f1: null, f2: null, f3: null })).toEqual(ok);
    expect(cluster.set(0, 'plan', { f4: value })).toEqual(ok);
  });

  test('a new document takes no more than one that is there: peers would refuse it for good', () => {
    const cluster = new DocumentCluster({ settings: { documentBytes: 1_000 } });
    const answers = ['a', 'b'].map((field) => cluster.update(0, 'plan', { [field]: 'x'.repeat(600) }));
    cluster.wait(100);

    expect(answers.map(({ answer }) => answer)).toEqual([ok, { outcome: 'fail', reason: 'document-full' }]);
  });

  test('there are so many documents and no more', () => {
    const cluster = new DocumentCluster({ settings: { documents: 2 } });
    expect(cluster.set(0, 'one', { a: '1' })).toEqual(ok);
    expect(cluster.set(0, 'two', { a: '1' })).toEqual(ok);
    expect(cluster.set(0, 'three', { a: '1' })).toEqual({ outcome: 'fail', reason: 'too-many-documents' });
    expect(cluster.set(0, 'two', { b: '1' })).toEqual(ok);
  });

  test.each([
    ['a name without a character', '', { a: '1' }, /document: has to be 1 to/],
    ['a name that is too long', 'n'.repeat(129), { a: '1' }, /document: has to be 1 to 128/],
    ['a field without a character', 'plan', { '': '1' }, /changes\[0\].field/],
    ['a value that is too long', 'plan', { a: 'x'.repeat(documentBounds.valueBytes + 1) }, /changes\[0\].value/],
    ['half of a pair', 'plan', { a: '\ud800' }, /surrogate/],
    ['nothing', 'plan', {}, /changes: have to be 1 to 64/],
  ])('%s is refused by name', (_, document, changes, message) => {
    const cluster = new DocumentCluster();
    expect(() => cluster.update(0, document, changes)).toThrow(message);
  });
});

/** Sees what a node sends. */
function watching(node: number, see: (message: DocumentMessage) => void): (network: Network, self: number) => Network {
  return (network, self) =>
    self !== node
      ? network
      : {
          ...network,
          send(to, bytes, ...more) {
            see(decode(documentMessageCodec, bytes));
            network.send(to, bytes, ...more);
          },
          waiting: (to) => network.waiting(to),
          connected: () => network.connected(),
          listen: (listener) => network.listen(listener),
          close: () => network.close(),
        };
}

/** A node whose messages about one thing are others than it means to send. */
function lyingAbout<Type extends DocumentMessage['type']>(
  type: Type,
  lie: (message: Extract<DocumentMessage, { type: Type }>) => DocumentMessage,
): (network: Network, self: number) => Network {
  return (network, self) =>
    self !== 3
      ? network
      : {
          ...network,
          send(to, bytes, ...more) {
            const message = decode(documentMessageCodec, bytes);
            const told = message.type === type ? encode(documentMessageCodec, lie(message as never)) : bytes;
            network.send(to, told, ...more);
          },
          waiting: (to) => network.waiting(to),
          connected: () => network.connected(),
          listen: (listener) => network.listen(listener),
          close: () => network.close(),
        };
}

describe('a faulty peer', () => {
  const foreign = (client: number, write: (doc: Doc) => void): Uint8Array => {
    const doc = new Doc();
    doc.clientID = client;
    write(doc);
    return encodeStateAsUpdate(doc);
  };
  const hash = (cluster: DocumentCluster, bytes: Uint8Array) => cluster.world.verifier.hash(bytes);

  test.each([
    [
      'in the name of another node',
      128 + 1,
      /has changes of node 1/,
      (doc: Doc) => doc.getMap('entries').set('a', 'x'),
    ],
    ['in the name of nobody', 128 + 77, /nobody's/, (doc: Doc) => doc.getMap('entries').set('a', 'x')],
    ['something else than text', 128 + 3, /something else/, (doc: Doc) => doc.getMap('entries').set('a', 7)],
    ['a text type', 128 + 3, /something else/, (doc: Doc) => doc.getText('entries').insert(0, 'abc')],
  ])('that pushes %s is refused', (_, client, reason, write) => {
    let cluster: DocumentCluster | undefined;
    const wrap = lyingAbout('document-update', (message) => {
      const update = foreign(client, write as (doc: Doc) => void);
      return { ...message, update, checksum: hash(cluster as DocumentCluster, update) };
    });
    cluster = new DocumentCluster({ wrap });
    cluster.set(3, 'plan', { honest: '1' });
    cluster.wait(50);
    const refused = cluster.said('document-refused').filter(({ node }) => node === 0);
    expect(refused[0]?.value).toMatchObject({ document: 'plan', from: 3, reason: expect.stringMatching(reason) });
    // The exchange brings what it really has.
    cluster.converge();
    expect(cluster.entries(0, 'plan')).toEqual({ honest: '1' });
  });

  test('whose bits are flipped on the way is refused, and asked again', () => {
    const wrap = lyingAbout('document-update', (message) => {
      const update = Uint8Array.from(message.update as Uint8Array);
      update[update.length - 1] = (update[update.length - 1] as number) ^ 1;
      return { ...message, update };
    });
    const cluster = new DocumentCluster({ wrap });
    cluster.set(3, 'plan', { honest: '1' });
    cluster.converge();
    expect(cluster.said('document-refused').map(({ value }) => (value as { reason: string }).reason)).toContain(
      'does not come to its checksum',
    );
    expect(cluster.entries(1, 'plan')).toEqual({ honest: '1' });
  });

  test('that claims changes which this node never made in this life is refused', () => {
    const own: number[] = [];
    let cluster: DocumentCluster | undefined;
    const wrap = lyingAbout('document-piece', (message) => {
      // One change more in the name of node 0 than it has made.
      const update = foreign(own[0] as number, (doc) => {
        for (let number = 0; number < 5; number += 1) {
          doc.getMap('entries').set(`forged${number}`, 'x');
        }
      });
      return { ...message, transfer: hash(cluster as DocumentCluster, update), size: update.length, content: update };
    });
    const spying = watching(0, (message) => {
      if (message.type === 'document-update') {
        const doc = new Doc();
        applyUpdate(doc, message.update);
        own.push(...doc.store.clients.keys());
      }
    });
    cluster = new DocumentCluster({ wrap: (network, self) => spying(wrap(network, self), self) });
    cluster.set(0, 'plan', { a: '1' });
    cluster.converge();
    cluster.part([3]);
    cluster.wait(1_000);
    cluster.set(3, 'plan', { b: '1' });
    cluster.heal([3]);
    cluster.wait(3_000);
    const reasons = cluster
      .said('document-refused')
      .map(({ node, value }) => [node, (value as { reason: string }).reason]);
    expect(reasons).toContainEqual([0, 'has changes in the name of this node that it never made']);
    expect(cluster.entries(0, 'plan')).toMatchObject({ a: '1' });
    expect(Object.keys(cluster.entries(0, 'plan') ?? {})).not.toContain('forged4');
  });
});
