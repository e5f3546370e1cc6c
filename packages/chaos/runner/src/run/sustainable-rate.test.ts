import { type Cluster, set } from '@qflow/core';
import { expect, test } from 'vitest';
import { sustainableRate } from './sustainable-rate.ts';

test.each([
  [5, null],
  [50, 10],
  [1_000, 4],
])('a server that takes %i ms for one request at a time gets the rate %s', async (serviceMs, rate) => {
  let nowNs = 0;
  const apply = async () => {
    nowNs += serviceMs * 1e6;
    return { type: 'ok', value: null, exchange: { status: 200 } };
  };
  const client = () => ({ apply, close: () => undefined });
  const cluster = {
    nodes: [{ name: 'server', index: 0 }],
    clock: { nowNs: () => nowNs },
    client,
  } as unknown as Cluster;

  expect(await sustainableRate(cluster, set({ ratePerSecond: 40 }), new AbortController().signal)).toBe(rate);
});
