import type { Ports } from '@qflow/ports';
import { expect, test } from 'vitest';
import { decode } from '../codec/codec.ts';
import { messageCodec } from './messages.ts';
import { SmallCluster } from './testing/small-cluster.ts';

test('a node that cannot close its gap keeps no proposals of the views that pass, and catches up all the same', () => {
  let servesBlocks = false;
  const wrap = (_: number, ports: Ports): Ports => ({
    ...ports,
    network: {
      ...ports.network,
      send(to, bytes, traffic) {
        if (servesBlocks || decode(messageCodec(ports.crypto.hash), bytes).type !== 'blocks') {
          ports.network.send(to, bytes, traffic);
        }
      },
    },
  });
  const cluster = new SmallCluster({ nodes: 4, wrap }).start();
  cluster.crash(3);
  expect(cluster.finalizes(3, 0)).toBe(true);
  cluster.restart(3);
  expect(cluster.finalizes(30, 0)).toBe(true);

  const { rounds } = cluster.driver(3).core;
  expect(cluster.total(3)).toBe(0);
  expect(rounds.size).toBeGreaterThan(15);
  expect([...rounds.values()].filter(({ proposals }) => proposals.size > 0).length).toBeLessThanOrEqual(2);

  servesBlocks = true;
  expect(cluster.reaches(33)).toBe(true);
});
