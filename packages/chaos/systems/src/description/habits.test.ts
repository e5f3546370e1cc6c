import { register } from '@qflow/core';
import { expect, test } from 'vitest';
import { habitsOf, requestsOf } from '../testing/habits.ts';
import { serve, systemAt } from '../testing/served.ts';
import { store } from '../testing/store.ts';

const seeds = Array.from({ length: 20 }, (_, index) => index + 1);

test.each(seeds)('a client sees exactly what a store with the habits of seed %i keeps and forgets', async (seed) => {
  const habits = { ...habitsOf(seed), readDelayMs: 0, writeDelayMs: 0, busyEvery: 23 };
  const items = new Map<string, string>();
  const system = await systemAt([await serve(store(habits, items))], requestsOf(habits));
  expect(await system.preflight(register())).toBeNull();

  const acknowledged: string[] = [];
  for (const element of 'abcdefgh') {
    if ((await system.apply('add', 'all', element)).type === 'ok') acknowledged.push(element);
  }
  expect(await system.apply('read', 'all')).toMatchObject({ type: 'ok', value: acknowledged });

  items.delete([...items.keys()].at(-1)!);
  expect(await system.apply('read', 'all')).toMatchObject({ type: 'ok', value: acknowledged.slice(0, -1) });
});

test('a node that runs already may redirect a write to another', async () => {
  const habits = { ...habitsOf(1), warmUpRequests: 0 };
  const leader = await serve(store(habits));
  const follower = await serve(({ url }, response) => response.writeHead(307, { location: `${leader}${url}` }).end());
  const system = await systemAt([follower, leader], requestsOf(habits));

  expect(await system.apply('write', 'r1', 'v1')).toMatchObject({ type: 'ok', node: 'n2' });
});
