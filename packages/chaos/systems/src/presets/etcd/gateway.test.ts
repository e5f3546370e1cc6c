import { expect, test } from 'vitest';
import { clientAt, serve } from '../../testing/served.ts';
import { etcd } from './etcd.ts';

const { target } = etcd();

test.each([
  ['3.4', '{"code": 8, "error": "database space exceeded"}'],
  ['3.6', '{"code": 8, "message": "database space exceeded"}'],
])('shows the error of etcd %s', async (_, body) => {
  const endpoint = await serve((_request, response) => response.writeHead(429).end(body));
  const client = await clientAt(target, [endpoint]);

  const outcome = await client.apply({ f: 'write', key: 'r1', value: 'v1' }, 60_000);

  expect(outcome).toMatchObject({ type: 'info', error: 'database space exceeded', cause: 'status' });
});

test.each([
  ['range', 'fail'],
  ['txn', 'info'],
])('a transaction whose %s breaks off ends in %s, and goes to no other node', async (path, type) => {
  const endpoint = await serve(({ url }, response) =>
    url!.endsWith(path) ? response.destroy() : response.end('{"header": {"revision": "1"}}'),
  );
  const client = await clientAt(target, [endpoint, endpoint]);

  const outcome = await client.apply({ f: 'add', key: 'increments', value: 1 }, 60_000);

  expect(outcome).toMatchObject({ type, cause: 'reset', node: 'n1' });
});

test('a write that times out may have happened', async () => {
  const client = await clientAt(target, [await serve(() => undefined)]);

  expect(await client.apply({ f: 'write', key: 'r1', value: 'v1' }, 50)).toMatchObject({
    type: 'info',
    cause: 'timeout',
  });
});
