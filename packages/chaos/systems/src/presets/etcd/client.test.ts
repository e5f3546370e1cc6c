import { expect, test } from 'vitest';
import { serve } from '../../testing/served.ts';
import { etcdClient } from './client.ts';

test.each([
  ['3.4', '{"code": 8, "error": "database space exceeded"}'],
  ['3.6', '{"code": 8, "message": "database space exceeded"}'],
])('shows the error of etcd %s', async (_, body) => {
  const endpoint = await serve((_request, response) => response.writeHead(429).end(body));
  const client = etcdClient({ readsAreSerializable: false }, { first: 0, endpoints: () => [endpoint] });

  const outcome = await client.apply({ f: 'write', key: 'r1', value: 'v1' }, 60_000);

  expect(outcome).toMatchObject({ type: 'info', error: 'database space exceeded' });
});
