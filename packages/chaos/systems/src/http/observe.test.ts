import { set } from '@qflow/core';
import { expect, test } from 'vitest';
import { plainHabits, requestsOf } from '../testing/habits.ts';
import { serve, systemAt } from '../testing/served.ts';
import { store } from '../testing/store.ts';

type Status = (node: string) => readonly [number, string];

async function threeNodes(status: Status, description: object = { leader: 'GET /status' }) {
  const urls = ['n1', 'n2', 'n3'].map((node) => {
    const items = store(plainHabits);
    return serve((request, response) => {
      const [code, body] = status(node);
      return request.url === '/status' ? response.writeHead(code).end(body) : items(request, response);
    });
  });
  return systemAt(await Promise.all(urls), { ...requestsOf(plainHabits), ...description });
}

test.each<[string, Status]>([
  ['a flag', (node) => [200, `{"isLeader": ${node === 'n3'}}`]],
  ['a status', (node) => [node === 'n3' ? 200 : 503, '']],
])('finds the leader by %s', async (_, status) => {
  const system = await threeNodes(status);

  expect(await system.preflight(set())).toBeNull();
  expect((await system.observe()).map(({ leader }) => leader)).toEqual([undefined, undefined, 'n3']);
});

test.each<[string, Status]>([
  ['an unknown id', () => [200, '8e9e05c5']],
  ['its own name', (node) => [200, node]],
  ['404', () => [404, '']],
])('guesses no leader where each node responds with %s', async (_, status) => {
  const system = await threeNodes(status);

  expect(await system.preflight(set())).toMatch(/do not tell who leads: at n1, GET \/status was answered with \d{3}/);
});

test('an empty response during an election is no claim to lead', async () => {
  let body = 'n2';
  const system = await threeNodes(() => [200, body]);
  await system.observe();
  body = '';

  expect((await system.observe()).flatMap(({ leader }) => leader ?? [])).toEqual([]);
});

test('a node that is not ready has its response as the cause', async () => {
  const system = await threeNodes(() => [401, 'token wanted'], { ready: 'GET /status' });

  expect((await system.observe())[0]).toMatchObject({
    answered: false,
    cause: 'GET /status was answered with 401 Unauthorized and "token wanted"',
  });
});
