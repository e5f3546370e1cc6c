import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { BlockCluster } from './testing/block-cluster.ts';

const contentOf = (length: number, seed = 1): Uint8Array =>
  Uint8Array.from({ length }, (_, index) => (index * 31 + seed * 7 + (index >> 8)) & 0xff);
const large = contentOf(300_000);

/** What a node gives for a block: `right` for this content, else why not. Large arrays take a matcher seconds. */
function read(cluster: BlockCluster, index: number, cid: string, content = large): string | undefined {
  const answer = cluster.read(index, cid);
  return answer?.outcome === 'ok' ? (Buffer.from(content).equals(answer.content) ? 'right' : 'wrong') : answer?.reason;
}

describe('blocks', () => {
  test('are on f + 1 disks once they are acknowledged, and every node gives them', () => {
    for (const nodes of [1, 4, 7]) {
      const cluster = new BlockCluster({ nodes });
      const cid = cluster.keep(nodes - 1, large);
      expect(cluster.holders(cid)).toHaveLength(Math.floor((nodes - 1) / 3) + 1);
      for (let index = 0; index < nodes; index += 1) {
        expect(read(cluster, index, cid, large)).toBe('right');
      }
    }
  });

  test('of no length and of the greatest come back as they were, and larger ones are refused', () => {
    const cluster = new BlockCluster();
    for (const content of [new Uint8Array(0), contentOf(1024 * 1024)]) {
      const cid = cluster.keep(0, content);
      expect(read(cluster, 3, cid, content)).toBe('right');
    }
    expect(() => cluster.put(0, new Uint8Array(1024 * 1024 + 1))).toThrow(
      'has 1048577 bytes, and a block may have 1048576',
    );
  });

  test('get a new holder when one is away, and lose the spare copy when it is back', () => {
    const cluster = new BlockCluster();
    const cid = cluster.keep(0, large);
    const before = cluster.holders(cid);
    const [away = 0, stays = 0] = before;
    cluster.world.crash(away);
    cluster.wait(2_000);
    expect(cluster.holders(cid)).toEqual(before);
    cluster.wait(10_000, () => cluster.holders(cid).length === 3);
    const spare = cluster.holders(cid).filter((holder) => !before.includes(holder));
    expect(spare).toHaveLength(1);
    expect(read(cluster, stays, cid, large)).toBe('right');

    cluster.restart(away);
    cluster.wait(10_000, () => cluster.holders(cid).length === 2);
    expect(cluster.holders(cid)).toEqual(before);
  });

  test('are copied again to a disk that was lost', () => {
    const cluster = new BlockCluster();
    const all = Array.from({ length: 20 }, (_, index) => cluster.keep(index % 4, contentOf(50_000, index)));
    const before = all.map((cid) => cluster.holders(cid));
    cluster.world.crash(2);
    cluster.world.disk(2).wipe();
    cluster.restart(2);
    cluster.converge();
    cluster.wait(100);
    expect(all.map((cid) => cluster.holders(cid))).toEqual(before);
  });

  test('that a disk has changed count as missing: nobody gets them, and they are copied again', () => {
    const cluster = new BlockCluster();
    const cid = cluster.keep(0, large);
    const [holder = 0] = cluster.holders(cid);
    cluster.world.disk(holder).damage(`blocks/${cid}`, 0);
    expect(read(cluster, holder, cid, large)).toBe('right');
    expect(cluster.said('block-damaged')).toMatchObject([{ node: holder, value: { cid } }]);
    cluster.converge();
    cluster.wait(100);
    expect(read(cluster, holder, cid, large)).toBe('right');
    expect(cluster.said('block-damaged')).toHaveLength(1);
  });

  test.each([0, 1, 2, 3])('that no disk can read for the moment are not said to be lost, at node %i', (index) => {
    const cluster = new BlockCluster({ settings: { patienceMs: 2_000 } });
    const cid = cluster.keep(0, large);
    const failure = { code: 'EIO', on: ['read-file'], after: 0, share: 1, halfWritten: false } as const;
    for (const holder of cluster.holders(cid)) cluster.world.disk(holder).set({ failure });
    expect(cluster.read(index, cid)).toEqual({ outcome: 'fail', reason: 'out-of-reach' });

    for (const holder of cluster.holders(cid)) cluster.world.disk(holder).set({ failure: null });
    expect(read(cluster, index, cid, large)).toBe('right');
  });

  test('that a disk changed while its node was down are found without anybody asking for them', () => {
    const cluster = new BlockCluster();
    const cid = cluster.keep(0, large);
    const [holder = 0] = cluster.holders(cid);
    cluster.world.crash(holder);
    cluster.world.disk(holder).damage(`blocks/${cid}`, 0);
    cluster.restart(holder);
    cluster.wait(1_000, () => cluster.said('block-damaged').length > 0);
    cluster.converge();
    expect(cluster.node(holder).view.copies()).toEqual({ held: 1, missing: 0, lost: 0 });
  });

  test('that are added while a node looks for them are not lost to who asks it after that', () => {
    // They hold it in the other cluster too: its name decides.
    const earlier = new BlockCluster();
    const cid = earlier.keep(0, large);
    const holders = earlier.holders(cid);
    const reader = [0, 1, 2, 3].find((index) => !holders.includes(index)) ?? 0;
    const cluster = new BlockCluster();
    const { network } = cluster.world;
    for (const peer of [0, 1, 2, 3].filter((index) => index !== reader)) {
      network.setQuality(peer, reader, { ...network.quality(peer, reader), delayMs: 100 });
    }
    const heard: string[] = [];
    const ask = () =>
      cluster.node(reader).view.read(cid, (answer) => {
        heard.push(answer.outcome === 'ok' ? 'right' : answer.reason);
      });
    ask();
    // Both holders have said that they have none.
    cluster.wait(250);
    cluster.keep(holders[0] ?? 0, large);
    ask();
    cluster.wait(5_000, () => heard.length === 2);
    expect(heard).toEqual(['right', 'right']);
  });

  test('that no disk has any more are said to be lost, until somebody adds them again', () => {
    const cluster = new BlockCluster();
    const cid = cluster.keep(0, large);
    const holders = cluster.holders(cid);
    for (const holder of holders) {
      cluster.world.crash(holder);
      cluster.world.disk(holder).wipe();
    }
    const other = [0, 1, 2, 3].find((index) => !holders.includes(index)) ?? 0;
    expect(read(cluster, other, cid)).toBe('out-of-reach');
    for (const holder of holders) {
      cluster.restart(holder);
    }
    cluster.wait(2_000, () => cluster.said('block-lost').length === 2);
    expect(read(cluster, other, cid)).toBe('lost');

    expect(cluster.put(other, large)).toEqual({ outcome: 'ok', cid });
    expect(read(cluster, holders[0] ?? 0, cid, large)).toBe('right');
  });

  test('stay on full disks to which they are added again', () => {
    const cluster = new BlockCluster();
    const cid = cluster.keep(0, large);
    for (const holder of cluster.holders(cid)) {
      cluster.world.disk(holder).failWrites('ENOSPC');
      cluster.put(holder, large);
    }
    expect(read(cluster, 0, cid)).toBe('right');
  });

  test.each([0, 1])('come from the other holder where holder %i hears nothing, also with little timeout', (deaf) => {
    const cluster = new BlockCluster({ settings: { patienceMs: 1_000 } });
    const cid = cluster.keep(0, large);
    const holders = cluster.holders(cid);
    const reader = [0, 1, 2, 3].find((index) => !holders.includes(index)) ?? 0;
    const { network } = cluster.world;
    network.setQuality(reader, holders[deaf]!, { ...network.quality(reader, holders[deaf]!), loss: 1 });
    expect(read(cluster, reader, cid)).toBe('right');
  });

  test('are refused where too few nodes can keep them', () => {
    const cluster = new BlockCluster();
    for (const index of [1, 2, 3]) {
      cluster.world.crash(index);
    }
    expect(cluster.put(0, large)).toEqual({ outcome: 'fail', reason: 'too-few-copies' });
    cluster.world.disk(0).failWrites('ENOSPC');
    expect(cluster.put(0, contentOf(9))).toEqual({ outcome: 'fail', reason: 'storage-failed' });
  });

  test('that nobody has heard of are not found, and what is no identifier is refused', () => {
    const cluster = new BlockCluster();
    const unknown = 'bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku';
    expect(read(cluster, 0, unknown)).toBe('not-found');
    expect(() => cluster.read(0, 'readme')).toThrow('cid: is no content identifier');
    expect(() => cluster.read(0, 'bafkqaaa')).toThrow('of another hash function');
  });

  test('are collected an hour after the last pin has gone, and never while there is one', () => {
    const cluster = new BlockCluster();
    const [kept, unpinned] = [cluster.keep(0, contentOf(10, 1)), cluster.keep(0, contentOf(10, 2))];
    cluster.wait(7_200_000);
    cluster.unpin(unpinned);
    cluster.wait(3_500_000);
    expect(cluster.holders(unpinned)).toHaveLength(2);
    cluster.wait(200_000);
    expect(cluster.holders(unpinned)).toEqual([]);
    expect(cluster.holders(kept)).toHaveLength(2);
  });

  test('leave no message and no timer but the yearly ones behind where there are none', () => {
    const cluster = new BlockCluster();
    cluster.wait(5_000);
    const { eventsExecuted } = cluster.world;
    cluster.wait(60_000);
    expect(cluster.world.eventsExecuted).toBe(eventsExecuted);
  });

  test('come through whatever befalls f nodes at a time, over links that lose messages', async () => {
    const action = fc.record({
      node: fc.nat(3),
      what: fc.constantFrom('crash', 'wipe', 'damage', 'part'),
      forMs: fc.integer({ min: 0, max: 6_000 }),
    });
    await fc.assert(
      fc.property(fc.nat(), fc.array(action, { minLength: 1, maxLength: 5 }), (seed, actions) => {
        const cluster = new BlockCluster({ seed, link: { loss: 0.02 } });
        const contents = [1, 2, 3].map((one) => contentOf(70_000 * one, one));
        const cids = contents.map((content, index) => cluster.keep(index, content));
        for (const { node, what, forMs } of actions) {
          harm(cluster, node, what, forMs);
          // A node that was started has to read its disk before it knows what is missing.
          cluster.wait(500);
          cluster.converge();
        }
        for (const [index, cid] of cids.entries()) {
          for (const node of [0, 1, 2, 3]) {
            expect(read(cluster, node, cid, contents[index])).toBe('right');
          }
          expect(cluster.holders(cid).length).toBeGreaterThanOrEqual(2);
        }
      }),
      { numRuns: 15 },
    );
  });
});

function harm(cluster: BlockCluster, node: number, what: string, forMs: number): void {
  if (what === 'part') {
    cluster.part([node]);
    cluster.wait(forMs);
    cluster.heal([node]);
    return;
  }
  cluster.world.crash(node);
  const disk = cluster.world.disk(node);
  if (what === 'wipe') {
    disk.wipe();
  } else if (what === 'damage') {
    for (const name of disk.contents().keys()) {
      disk.damage(name, 0);
    }
  }
  cluster.wait(forMs);
  cluster.restart(node);
}
