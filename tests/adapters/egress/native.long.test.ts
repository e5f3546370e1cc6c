import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { decoy } from '../python/decoy.ts';
import { pythonOf } from '../python/environments.ts';
import { guarded } from './guarded.ts';

vi.setConfig({ testTimeout: 900_000 });

test.for([
  ['grpc', 'outside'],
  ['pycurl', 'outside'],
  ['psycopg', 'outside'],
  ['psycopg2', 'outside'],
  ['MySQLdb', 'oldest'],
] as const)('%s follows a route, and is refused elsewhere', async ([client, environment]) => {
  const [unnamed, real, gateway] = await Promise.all([decoy(), decoy(), decoy()]);
  const routes = [{ host: 'localhost', port: Number(real.port), to: Number(gateway.port) }];
  const { run, addresses } = guarded({ routes });

  const said = await run(await pythonOf(environment), 'native.py', client, unnamed.port, real.port);

  expect(said[0]).toMatch(/qflow-chaos refuses|refused-by-qflow-chaos/);
  expect(addresses()).toEqual([`localhost:${unnamed.port}`]);
  expect([unnamed, real, gateway].map(({ seen }) => seen.connections > 0)).toEqual([false, false, true]);
});

test('pycurl follows no redirect to an unnamed address', async () => {
  const { port, seen } = await decoy();
  const server = createServer((_, response) => response.writeHead(302, { location: `http://127.0.0.1:${port}` }).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const named = (server.address() as AddressInfo).port;
  const { run, addresses } = guarded({ ports: [named] });

  await run(await pythonOf('outside'), 'native.py', 'pycurl', String(named));

  expect([addresses(), seen.connections]).toEqual([[`localhost:${port}`], 0]);
});
