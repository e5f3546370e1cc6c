import { describe, expect, test } from 'vitest';
import { SmallCluster } from './testing/small-cluster.ts';

/** So long that whoever waits for it shows. */
const longTimeouts = { blockIntervalMs: 2_000, viewTimeoutMs: 10_000, greatestViewTimeoutMs: 10_000 };

describe('a leader', () => {
  test('with nothing under way proposes at once, whenever a lone client asks again', () => {
    const cluster = new SmallCluster({ nodes: 4, timing: longTimeouts }).start();
    cluster.wait(100);
    const beganMs = cluster.world.clock.monotonicMs();
    expect(cluster.finalizes(20, 0)).toBe(true);
    expect(cluster.world.clock.monotonicMs() - beganMs).toBeLessThan(longTimeouts.blockIntervalMs);
  });

  test('gives clients that ask again at once the time to share a block', () => {
    const clients = 12;
    const rounds = 20;
    const cluster = new SmallCluster({ nodes: 4, requestsPerBlock: 100 }).start();
    cluster.wait(100);
    const answered = new Map<number, number>();
    let submitted = 0;
    // Each node has three clients, which hear of a block when their node does, and ask again a little later.
    cluster.world.onTrace(({ event, node }) => {
      if (event !== 'finalized') {
        return;
      }
      cluster.world.clock.after(0, () => {
        const total = cluster.total(node);
        const own = Math.round((total - (answered.get(node) ?? 0)) / 4);
        answered.set(node, total);
        for (let client = 0; client < own; client += 1) {
          cluster.world.clock.after(0.5 + client * 0.4, () => {
            if (submitted < clients * rounds) {
              submitted += 1;
              cluster.submit(node);
            }
          });
        }
      });
    });
    for (let client = 0; client < clients; client += 1) {
      submitted += 1;
      cluster.submit(client % 4);
    }
    expect(cluster.world.run({ untilMs: 60_000, until: () => submitted >= clients * rounds })).toBe('condition');
    const blocks = cluster.driver(0).core.head.sealed.header.height;
    expect(cluster.total(0) / blocks).toBeGreaterThan(0.6 * clients);
  });

  test('goes on waiting while clients keep coming back, though that takes longer than a block', () => {
    const timing = { viewTimeoutMs: 400, blockIntervalMs: 10 };
    const cluster = new SmallCluster({ nodes: 4, requestsPerBlock: 100, timing, link: { delayMs: 10, jitterMs: 0 } });
    cluster.start().wait(200);
    // The first one has a block to itself. Node 3 leads after the second block.
    for (let count = 0; count < 11; count += 1) cluster.submit(0);
    expect(cluster.reaches(11)).toBe(true);
    for (let count = 0; count < 10; count += 1) {
      cluster.submit(3);
      cluster.wait(cluster.driver(3).core.finalAfterMs / 4);
    }
    expect(cluster.reaches(21)).toBe(true);
    expect(cluster.said('proposed').map(({ value }) => value)).toMatchObject(
      [1, 10, 10].map((requests) => ({ requests })),
    );
  });

  test('seldom prolongs its wait for clients that ask at their own pace', () => {
    const timing = { viewTimeoutMs: 400, blockIntervalMs: 10 };
    const cluster = new SmallCluster({ nodes: 4, requestsPerBlock: 100, timing, link: { delayMs: 10, jitterMs: 0 } });
    cluster.start().wait(200);
    for (let count = 0; count < 1_000; count += 1) {
      cluster.submit(count % 4);
      cluster.wait(3);
    }
    // A block takes 30 ms, a short wait 20, and a long one 60.
    expect(3_000 / cluster.said('proposed').length).toBeLessThan(65);
  });

  test('waits for nobody longer than it is told to', () => {
    const cluster = new SmallCluster({ nodes: 4, timing: { blockIntervalMs: 30 } }).start();
    cluster.wait(100);
    for (let count = 0; count < 8; count += 1) {
      cluster.submit(count % 4);
    }
    expect(cluster.reaches(8)).toBe(true);
    // Seven of the eight have gone.
    const askedMs = cluster.world.clock.monotonicMs();
    cluster.submit(0);
    expect(cluster.reaches(9)).toBe(true);
    expect(cluster.world.clock.monotonicMs() - askedMs).toBeLessThan(60);
  });
});

describe('a write', () => {
  const syncMs = 50;

  test('waits for two syncs, one after the other', () => {
    const cluster = new SmallCluster({ nodes: 4, timing: longTimeouts }).start();
    for (const node of cluster.indices()) {
      cluster.world.disk(node).set({ syncMs });
    }
    cluster.wait(100);
    // By the first ones they know how long their disks take.
    expect(cluster.finalizes(4, 0)).toBe(true);
    cluster.wait(1_000);
    const askedMs = cluster.world.clock.monotonicMs();
    expect(cluster.finalizes(1, 0)).toBe(true);
    expect(cluster.world.clock.monotonicMs() - askedMs).toBeLessThan(2.5 * syncMs);
  });

  test.each([0, 30])('costs a node two syncs, and the last one three, when its client pauses for %i ms', (pauseMs) => {
    const cluster = new SmallCluster({ nodes: 4, timing: longTimeouts }).start();
    for (const node of cluster.indices()) {
      cluster.world.disk(node).set({ syncMs: 1 });
    }
    cluster.wait(100);
    expect(cluster.finalizes(4, 0)).toBe(true);
    expect(cluster.fallsSilent()).toBe(true);

    const sinceMs = cluster.world.clock.monotonicMs();
    for (let write = 0; write < 40; write += 1) {
      expect(cluster.finalizes(1, 0)).toBe(true);
      cluster.wait(pauseMs);
    }
    expect(cluster.fallsSilent()).toBe(true);
    const syncs = cluster.world.disk(0).syncs();
    expect(syncs.filter(({ beganMs }) => beganMs >= sinceMs)).toHaveLength(2 * 40 + 1);
  });
});
