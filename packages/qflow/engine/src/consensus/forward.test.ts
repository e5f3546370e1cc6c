import { describe, expect, test } from 'vitest';
import { encodingsOf } from './encodings.ts';
import { leaderOf } from './leader-schedule.ts';
import { SmallCluster } from './testing/small-cluster.ts';

const viewTimeoutMs = 400;

/** A cluster whose last block has just answered three clients of a node that does not lead. */
function afterThreeAnswers() {
  const forwarded: { to: number; requests: number }[] = [];
  const cluster = new SmallCluster({
    nodes: 4,
    link: { delayMs: 10, jitterMs: 0 },
    timing: { viewTimeoutMs, resendMs: 200, blockIntervalMs: 30 },
    wrap: (_, { network, ...ports }) => ({
      ...ports,
      network: {
        ...network,
        send(to, bytes, traffic) {
          const message = encodingsOf(ports.crypto.hash, undefined).read(bytes);
          if (message.type === 'submit') forwarded.push({ to, requests: message.requests.length });
          network.send(to, bytes, traffic);
        },
      },
    }),
  }).start();
  cluster.wait(200);
  // The first one has a block to itself.
  for (let count = 0; count < 4; count += 1) cluster.submit(0);
  expect(cluster.reaches(4)).toBe(true);
  const { schedule, view } = cluster.driver(0).core;
  forwarded.length = 0;
  return { cluster, forwarded, leader: leaderOf(schedule, view) };
}

describe('a node', () => {
  test('forwards the requests of returning clients in one message a peer, to the leader first', () => {
    const { cluster, forwarded, leader } = afterThreeAnswers();
    for (let count = 0; count < 3; count += 1) cluster.submit(0);
    expect(forwarded).toEqual([{ to: leader, requests: 3 }]);
    expect(cluster.reaches(7)).toBe(true);
    expect(forwarded.toSorted((one, other) => one.to - other.to)).toEqual([1, 2, 3].map((to) => ({ to, requests: 3 })));
    expect(cluster.fallsSilent()).toBe(true);
  });

  test('waits no longer than half a block for clients that do not return', () => {
    const { cluster, forwarded, leader } = afterThreeAnswers();
    cluster.submit(0);
    expect(forwarded).toEqual([]);
    cluster.wait(cluster.driver(0).core.finalAfterMs / 2 + 0.1);
    expect(forwarded).toEqual([{ to: leader, requests: 1 }]);
  });

  test('holds nothing back while a peer is away', () => {
    const { cluster, forwarded } = afterThreeAnswers();
    cluster.crash(1);
    cluster.wait(1_000);
    cluster.submit(0);
    expect(forwarded.map(({ to }) => to).toSorted()).toEqual([1, 2, 3]);
  });

  test('tells all peers within a quarter of their timeout where the leader says nothing', () => {
    const { cluster, forwarded, leader } = afterThreeAnswers();
    cluster.world.pause(leader);
    cluster.submit(0);
    cluster.wait(viewTimeoutMs / 4);
    expect(forwarded.map(({ to }) => to).toSorted()).toEqual([1, 2, 3]);
    expect(cluster.reaches(5, 2 * viewTimeoutMs, [0])).toBe(true);
  });
});
