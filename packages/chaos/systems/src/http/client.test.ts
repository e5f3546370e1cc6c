import { createServer, type RequestListener, type Server } from 'node:http';
import type { PlannedOperation } from '@qflow/core';
import { afterEach, expect, test } from 'vitest';
import { type Naming, named, namingFor } from '../system/naming.ts';
import { httpClient } from './client.ts';
import { Elements } from './elements.ts';
import { requestTemplate } from './request-template.ts';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

async function serving(answer: RequestListener): Promise<string> {
  const server = createServer(answer);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as { readonly port: number }).port}`;
}

/** A store of text by path. */
function store(): RequestListener {
  const items = new Map<string, string>();
  return async (request, response) => {
    let body = '';
    for await (const part of request) body += part;
    if (request.method === 'PUT') items.set(request.url!, body);
    response.writeHead(items.has(request.url!) ? 200 : 404).end(items.get(request.url!));
  };
}

const clientOf = (...endpoints: (string | null)[]) => clientNamed(namingFor('run'), ...endpoints);

function clientNamed(naming: Naming, ...endpoints: (string | null)[]) {
  const templates = { read: requestTemplate('GET /{key}', ''), write: requestTemplate('PUT /{key} {value}', '') };
  const called = endpoints.map((endpoint, index) => ({
    name: `n${index + 1}`,
    signs: endpoint === null ? [] : [new URL(endpoint).port],
  }));
  const client = httpClient(
    { templates, headers: {}, naming, elements: new Elements(), called: () => called },
    { first: 0, endpoints: () => endpoints },
  );
  const own = named(client, naming);
  return (f: string, key: string, value: PlannedOperation['value'] = null) => own.apply({ f, key, value }, 500);
}

test('writes and reads registers, and sets where the system has none', async () => {
  const ask = clientOf(await serving(store()));

  expect(await ask('read', 'r1')).toMatchObject({ type: 'ok', value: null, node: 'n1' });
  expect(await ask('write', 'r1', 'v1')).toMatchObject({ type: 'ok', value: 'v1', node: 'n1' });
  expect(await ask('read', 'r1')).toMatchObject({ type: 'ok', value: 'v1', node: 'n1' });
  for (const element of ['e1', 'e2', 'e3']) await ask('add', 'all', element);
  expect(await ask('read', 'all')).toMatchObject({ type: 'ok', value: ['e1', 'e2', 'e3'], node: 'n1' });
  expect(await ask('cas', 'r1', ['v1', 'v2'])).toMatchObject({
    type: 'fail',
    error: 'the target does not say how to cas',
  });
});

test('turns to the next node only where nobody took the connection', async () => {
  const gone = await serving(() => undefined);
  servers.pop()!.close();
  let asked = 0;
  const rude = await serving((request) => {
    asked += 1;
    request.socket.destroy();
  });
  const sound = await serving(store());

  expect(await clientOf(gone, null, sound)('write', 'r1', 'v1')).toMatchObject({ type: 'ok', value: 'v1', node: 'n3' });
  expect(await clientOf(rude, sound)('write', 'r1', 'v1')).toMatchObject({ type: 'info', node: 'n1' });
  expect(asked).toBe(1);
  expect(await clientOf(null, gone)('write', 'r1', 'v1')).toMatchObject({ type: 'fail' });
});

test('asks the leader that a follower names, and fails surely where that is down', async () => {
  const leader = await serving(store());
  const follower = await serving((request, response) => {
    response.writeHead(307, { location: `${leader}${request.url}` }).end();
  });

  const ask = clientOf(follower, leader);

  expect(await ask('write', 'r1', 'v1')).toMatchObject({ type: 'ok', value: 'v1', node: 'n2' });
  expect(await ask('read', 'r1')).toMatchObject({ type: 'ok', value: 'v1', node: 'n2' });
  servers[0]!.closeAllConnections();
  await new Promise((resolve) => servers[0]!.close(resolve));
  expect(await ask('write', 'r1', 'v2')).toMatchObject({ type: 'fail', node: 'n2' });
});

test('a server that never answers is given up in time', async () => {
  const silent = await serving(() => undefined);

  expect(await clientOf(silent)('write', 'r1', 'v1')).toMatchObject({
    type: 'info',
    error: expect.stringMatching(/no answer within/),
  });
  expect(await clientOf(silent)('read', 'r1')).toMatchObject({ type: 'fail' });
});

test('what an earlier run has left in a system that runs on is no evidence', async () => {
  const endpoint = await serving(store());
  const runs = ['run-1', 'run-2'].map((runId) => clientNamed(namingFor(runId), endpoint));

  expect(await runs[0]!('write', 'r1', 'v1')).toMatchObject({ type: 'ok' });
  expect(await runs[1]!('read', 'r1')).toMatchObject({ type: 'ok', value: null, node: 'n1' });
  expect(await runs[0]!('read', 'r1')).toMatchObject({ type: 'ok', value: 'v1', node: 'n1' });
});
