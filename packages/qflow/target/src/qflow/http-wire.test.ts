import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { cidOf, type Operation, parseFlow } from '@qflow/engine';
import { flows } from '@qflow/plugin';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Connections, createConnections } from './http-wire.ts';
import { operationOf } from './operations.ts';
import type { Wire } from './wire.ts';

let server: Server;
let endpoint: string;
let endpoints: (string | null)[];
let connections: Connections;
let wire: Wire;
let handle: (request: IncomingMessage, response: ServerResponse, body: string) => void;
let seen: { method: string; url: string; body: unknown }[];

beforeEach(async () => {
  seen = [];
  server = createServer(async (request, response) => {
    let body = '';
    for await (const text of request.setEncoding('utf8')) {
      body += text;
    }
    seen.push({ method: request.method!, url: request.url!, body: body === '' ? null : JSON.parse(body) });
    handle(request, response, body);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  endpoints = [endpoint];
  connections = createConnections();
  wire = connections.wire(() => endpoints);
});

afterEach(() => {
  connections.release();
  server.close();
  server.closeAllConnections();
});

const ask = (operation: Operation = { kind: 'read', key: 'k' }, giving = new AbortController()) =>
  wire.ask(0, { client: 'c', sequence: 3, expiresAfterView: 9, operation }, giving);

const zeros = '00'.repeat(32);
const header = {
  ...{ view: 5, parent: zeros, parentView: 4, height: 2, proposer: 1 },
  ...{ requestsRoot: zeros, stateRoot: zeros, resultsRoot: zeros },
};
const certificate = { kind: 'finalize', view: 5, digest: zeros, proof: 'ab' };
const proof = { path: [], position: 0, headers: [header], certificate };

function respond(status: number, body: unknown): void {
  handle = (_, response) => {
    response.writeHead(status, { 'content-type': 'application/json' });
    response.end(typeof body === 'string' ? body : JSON.stringify(body));
  };
}

test('operations go to the register under their identity', async () => {
  respond(200, { kind: 'written', version: 1, proof });
  await ask({ kind: 'read', key: 'a/b é' });
  await ask({ kind: 'write', key: 'k', value: 'x' });
  await ask({ kind: 'compare-and-set', key: 'k', expected: null, value: 'y' });

  const identity = { client: 'c', sequence: 3, expiresAfterView: 9 };
  expect(seen).toEqual([
    { method: 'GET', url: '/api/v1/registers/a%2Fb%20%C3%A9?client=c&sequence=3&expiresAfterView=9', body: null },
    { method: 'PUT', url: '/api/v1/registers/k', body: { value: 'x', ...identity } },
    {
      method: 'POST',
      url: '/api/v1/registers/k/compare-and-set',
      body: { expected: null, value: 'y', ...identity },
    },
  ]);
});

test('transactions and what they read go under their identity, and are answered in their own words', async () => {
  const found = [{ value: 'v', version: 4 }];
  const conflict = { kind: 'conflict', key: 'a', read: 3, version: 4 };
  const reads = [{ key: 'a', version: 3 }];
  const changes = [{ kind: 'append', key: 'b', value: 'x' }] as const;
  respond(200, { kind: 'values', registers: found, proof });
  expect(await ask({ kind: 'read-together', keys: ['a'] })).toMatchObject({ result: { registers: found } });
  respond(200, { kind: 'committed', versions: [1], proof });
  expect(await ask({ kind: 'transaction', reads, changes })).toMatchObject({ result: { versions: [1] } });
  respond(200, { ...conflict, proof });
  expect(await ask({ kind: 'transaction', reads, changes })).toMatchObject({ result: conflict });

  const identity = { client: 'c', sequence: 3, expiresAfterView: 9 };
  expect(seen.slice(0, 2)).toEqual([
    { method: 'POST', url: '/api/v1/transactions/read', body: { keys: ['a'], ...identity } },
    { method: 'POST', url: '/api/v1/transactions', body: { reads, changes, ...identity } },
  ]);
});

test('locks and what they guard go under their identity, and are answered in their own words', async () => {
  const guard = { lock: 'l', token: 1 };
  const acquire = { lock: 'l', holder: 'a', leaseMs: 300, seen: null };
  const results = [
    { kind: 'lock-held', token: 1, renewals: 0 },
    { kind: 'lock-taken', holder: 'b', token: 1, renewals: 0, leaseMs: 300 },
    { kind: 'lock-released' },
    { kind: 'stale-token', newest: 2 },
  ];
  const operations: readonly Operation[] = [
    { kind: 'renew-lock', ...guard },
    { kind: 'acquire-lock', ...acquire },
    { kind: 'release-lock', ...guard },
    { kind: 'guarded-write', key: 'k', value: 'x', guard },
  ];
  for (const [place, result] of results.entries()) {
    respond(200, { ...result, proof });
    expect(await ask(operations[place])).toMatchObject({ kind: 'answer', result });
  }

  const identity = { client: 'c', sequence: 3, expiresAfterView: 9 };
  expect(seen).toEqual([
    { method: 'POST', url: '/api/v1/locks/renew', body: { ...guard, ...identity } },
    { method: 'POST', url: '/api/v1/locks/acquire', body: { ...acquire, ...identity } },
    { method: 'POST', url: '/api/v1/locks/release', body: { ...guard, ...identity } },
    { method: 'PUT', url: '/api/v1/registers/k', body: { value: 'x', guard, ...identity } },
  ]);
});

test('several blocks are pinned by their list, and unpinned by the first', async () => {
  const blocks = [1, 2].map((byte) => ({ digest: new Uint8Array(32).fill(byte), size: byte }));
  const listed = blocks.map(({ digest, size }) => ({ cid: cidOf(digest), size }));
  respond(200, { kind: 'unpinned', cid: listed[0]!.cid, proof });
  await ask({ kind: 'pin', codec: 0x55, blocks });
  await ask({ kind: 'unpin', block: blocks[0]!.digest });

  expect(seen).toEqual([
    { method: 'POST', url: '/api/v1/pins', body: { blocks: listed, client: 'c', sequence: 3, expiresAfterView: 9 } },
    { method: 'DELETE', url: `/api/v1/pins/${listed[0]!.cid}?client=c&sequence=3&expiresAfterView=9`, body: null },
  ]);
});

test('an answer comes with its result and proof', async () => {
  respond(200, { kind: 'value', value: 'v', version: 4, client: 'c', proof });

  expect(await ask()).toMatchObject({
    kind: 'answer',
    result: { kind: 'value', value: 'v', version: 4 },
    proof: { headers: [{ view: 5 }], certificate: { kind: 'finalize' } },
  });
});

const error = (code: string, outcome: string, path?: string) => ({ error: { code, message: 'why', outcome, path } });

test.each<[string, number, unknown, object]>([
  ['an overloaded node', 503, error('overloaded', 'fail'), { kind: 'refused', forGood: false, code: 'overloaded' }],
  ['an expired identity', 410, error('expired', 'fail'), { kind: 'refused', forGood: true }],
  ['a conflict, which the ledger decided', 409, error('conflict', 'fail'), { kind: 'refused', forGood: true }],
  ['bad input', 400, error('bad-input', 'fail', 'value'), { kind: 'refused', forGood: true }],
  [
    'an expiry that this node finds too far',
    400,
    error('bad-input', 'fail', 'expiresAfterView'),
    { kind: 'refused', forGood: false },
  ],
  ['a node that waited in vain', 504, error('timeout', 'info'), { kind: 'unknown', reason: 'timeout: why' }],
  ['an answer that is no JSON', 200, '<html>', { kind: 'unknown' }],
  ['an answer without a proof', 200, { kind: 'written', version: 1 }, { kind: 'unknown' }],
  ['a result of no known kind', 200, { kind: 'done', version: 1, proof }, { kind: 'unknown' }],
  ['a value that is no text', 200, { kind: 'value', value: 5, version: 1, proof }, { kind: 'unknown' }],
  ['an error without an outcome', 500, 'oops', { kind: 'unknown' }],
])('%s is told for what it is', async (_, status, body, reply) => {
  respond(status, body);

  expect(await ask()).toMatchObject(reply);
});

test('a connection that breaks in the middle leaves the outcome unknown', async () => {
  handle = (request) => request.socket.destroy();

  expect((await ask()).kind).toBe('unknown');
});

test('a node that is down, or where nothing listens, was never asked', async () => {
  endpoints = [null];
  expect(await ask()).toEqual({ kind: 'refused', reason: 'it is down', forGood: false });

  endpoints = [endpoint];
  server.close();
  await once(server, 'close');
  expect(await ask()).toEqual({ kind: 'refused', reason: 'ECONNREFUSED', forGood: false });
});

test('a silent node is given up by the signal', async () => {
  handle = () => undefined;
  const giving = new AbortController();
  const asking = ask(undefined, giving);
  await expect.poll(() => seen.length).toBe(1);
  giving.abort();

  expect((await asking).kind).toBe('unknown');
});

test('many askings share kept connections, and releasing the last wire closes them', async () => {
  respond(200, { kind: 'written', version: 1, proof });
  let opened = 0;
  server.on('connection', () => {
    opened += 1;
  });
  for (let asking = 0; asking < 20; asking += 1) {
    await ask();
  }

  const other = connections.wire(() => endpoints);
  await other.ask(
    0,
    { client: 'd', sequence: 0, expiresAfterView: 9, operation: { kind: 'read', key: 'k' } },
    new AbortController(),
  );
  expect(opened).toBeLessThan(5);
  connections.release();
  connections.release();
  await expect.poll(() => new Promise((resolve) => server.getConnections((_, count) => resolve(count)))).toBe(0);
  connections = createConnections();
  wire = connections.wire(() => endpoints);
});

test('flows are created and started under their identity, and answered with what came of it', async () => {
  const flow = operationOf(flows().probe('v1'));
  respond(200, { kind: 'flow-created', flow: 'marks', version: 'v1', definition: zeros, proof });
  expect(await ask(flow)).toMatchObject({ kind: 'answer', result: { version: 'v1', definition: new Uint8Array(32) } });

  respond(200, { kind: 'execution-started', execution: 'x', checkpoint: zeros, proof });
  const start = operationOf({ f: 'start', key: 'marks', value: { mark: 'm1', log: 'log-1' } });
  expect(await ask(start)).toMatchObject({ kind: 'answer', result: { execution: 'x' } });

  const identity = { client: 'c', sequence: 3, expiresAfterView: 9 };
  expect(seen).toMatchObject([
    {
      method: 'POST',
      url: '/api/v1/flows?client=c&sequence=3&expiresAfterView=9',
      body: { id: 'marks', version: 'v1' },
    },
    { method: 'POST', url: '/api/v1/flows/marks/start', body: { ...identity, input: { mark: 'm1', log: 'log-1' } } },
  ]);
  // The node reads the definition again, and the proof is of the same one.
  expect({ kind: 'create-flow', flow: parseFlow(JSON.stringify(seen[0]!.body)) }).toEqual(flow);
});

test('an execution is aborted under its identity', async () => {
  const id = 'ab'.repeat(16);
  respond(200, { kind: 'execution', execution: id, status: 'aborted', leg: 2, checkpoint: zeros, output: null, proof });

  expect(await ask({ kind: 'control-execution', execution: id, control: 'abort' })).toMatchObject({
    kind: 'answer',
    result: { kind: 'execution', status: 'aborted' },
  });
  const identity = { client: 'c', sequence: 3, expiresAfterView: 9 };
  expect(seen).toEqual([{ method: 'POST', url: `/api/v1/executions/${id}/abort`, body: identity }]);
});

test.each([
  ['a version that is no text', { kind: 'flow-created', flow: 'f', version: 1, definition: zeros }],
  ['values that are no list', { kind: 'values', registers: 'none' }],
  ['an execution in no known state', { kind: 'execution', execution: 'x', status: 'lost', leg: 0, checkpoint: zeros }],
  ['a digest that is none', { kind: 'execution-started', execution: 'x', checkpoint: 'zz' }],
])('an answer with %s is malformed', async (_, answer) => {
  respond(200, { ...answer, proof });

  expect(await ask()).toMatchObject({ kind: 'unknown', reason: expect.stringContaining('malformed answer') });
});
