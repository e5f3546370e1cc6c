import { once } from 'node:events';
import { request as httpRequest } from 'node:http';
import { connect } from 'node:net';
import type { Answer, FailureReason, FlowsView, Node, NodeStatus, Request, Seat } from '@qflow/engine';
import {
  type BlocksView,
  type BroadcastView,
  cidOf,
  type DocumentAnswer,
  type DocumentsView,
  defaultLimits,
  Malformed,
  type PublishAnswer,
} from '@qflow/engine';
import { Hono } from 'hono';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type NodeMetrics, nodeMetrics } from '../metrics/node-metrics.ts';
import type { Scarcity } from '../pressure/pressure.ts';
import { proofFromJson } from './answer-json.ts';
import { createApi } from './api.ts';
import { type ApiServer, serveApi } from './server.ts';

const digest = (byte: number) => new Uint8Array(32).fill(byte);
const header = {
  view: 9,
  parent: digest(1),
  parentView: 8,
  height: 5,
  proposer: 2,
  requestsRoot: digest(2),
  stateRoot: digest(3),
  resultsRoot: digest(4),
};
const proof = {
  path: [digest(5)],
  position: 0,
  headers: [header],
  certificate: { kind: 'finalize' as const, view: 9, digest: digest(6), proof: new Uint8Array(96).fill(7) },
};
const status: NodeStatus = {
  view: 10,
  expiresAfterView: 1_010,
  finalized: { view: 9, height: 5, digest: 'aa', stateRoot: 'bb' },
  leader: 2,
  connected: [1, 2],
  reachesQuorum: true,
  voters: 3,
  reasons: [],
  pendingRequests: 3,
  condition: 'voting',
};

const identifier = 'e1'.repeat(16);
const execution = {
  id: identifier,
  flow: 'f',
  version: '1',
  definition: digest(8),
  input: { a: 1 },
  startedAtMs: 5,
  status: 'running' as const,
  leg: 2,
  stepsTaken: 3,
  cursors: [],
  nextCursor: 1,
  outputs: [],
  failure: null,
  log: [{ leg: 1, step: 's', attempt: 1, event: 'completed', detail: '' }],
  linesDropped: 0,
};
const flowsView: FlowsView = {
  list: () => ({ height: 5, flows: [{ id: 'f', owner: 'o', versions: ['1'] }] }),
  flow: () => null,
  executions: (of) => ({ height: 5, executions: of?.flow === 'f' && of.status === 'running' ? [execution] : [] }),
  execution: (id) => (id === identifier ? { height: 5, execution, checkpoints: ['bafy1'] } : null),
  underWay: () => 1,
  checkpoint: () => null,
};

const results = {
  ok: { kind: 'value', value: 'v', version: 4 },
  'expired-result': { kind: 'expired' },
  conflict: { kind: 'conflict', key: 'a', read: 3, version: 4 },
  taken: { kind: 'lock-taken', holder: 'a', token: 3, renewals: 1, leaseMs: 300 },
  'refused-result': { kind: 'refused', reason: 'it runs already' },
} as const;

/** A node that answers as the test says, and remembers what it was asked. */
class ScriptedNode implements Node {
  readonly submitted: Request[] = [];
  withdrawn = 0;
  answer: keyof typeof results | 'never' | FailureReason = 'ok';

  submit(request: Request, answer: (answer: Answer) => void) {
    this.submitted.push(request);
    const result = results[this.answer as keyof typeof results];
    if (result !== undefined) {
      queueMicrotask(() => answer({ outcome: 'ok', request, result, proof }));
    } else if (this.answer !== 'never') {
      answer({ outcome: 'fail', reason: this.answer as FailureReason });
    }
    return { withdraw: () => void this.withdrawn++ };
  }
  status = () => status;
  flows = flowsView;
  readonly updates: unknown[] = [];
  documentAnswer: DocumentAnswer | 'never' = { outcome: 'ok' };
  documents: DocumentsView = {
    list: () => [{ name: 'plan', entries: 1, bytes: 40 }],
    read: (name) => (name === 'plan' ? { name, entries: [{ field: 'a/b', value: '1' }], digest: 'ab' } : null),
    update: (document, changes, answer) => {
      if (document.length > 128) {
        throw new Malformed('document', 'has to be 1 to 128 bytes of UTF-8 long');
      }
      this.updates.push({ document, changes });
      if (this.documentAnswer !== 'never') {
        answer(this.documentAnswer);
      }
    },
    settled: () => 'cd',
  };
  publishAnswer: PublishAnswer = { outcome: 'ok', id: '2-a-1' };
  broadcast: BroadcastView = {
    publish: (payload, answer) => {
      if (payload.length > 4_096) {
        throw new Malformed('payload', 'has to be 0 to 4096 bytes of UTF-8 long');
      }
      answer(this.publishAnswer);
    },
    delivered: (after, atMost) => ({ oldest: 1, events: delivered.slice(after, after + atMost) }),
    settled: () => 'ef',
  };
  blocks: BlocksView = {
    put: () => undefined,
    read: () => undefined,
    pins: () => ({ height: 5, pins: [] }),
    copies: () => ({ held: 3, missing: 1, lost: 0 }),
  };
  stop() {}
}

const delivered = ['a', 'b', 'c'].map((payload, index) => {
  const place = index + 1;
  return { place, id: `2-a-${place}`, sender: 2, writer: '2-a', clock: { '2-a': place }, payload };
});

const said = { step: 's', attempt: 1, message: 'Error: no price' };
const stepMessages = { of: (id: string) => (id === identifier ? [said] : []) };

let node: ScriptedNode;
let server: ApiServer;
let metrics: NodeMetrics;
let refusing: AbortController;
let givingUp: AbortController;
let scarcity: Scarcity | null;
let shed: string[];

beforeEach(async () => {
  node = new ScriptedNode();
  metrics = nodeMetrics();
  metrics.readStatus(node.status);
  refusing = new AbortController();
  givingUp = new AbortController();
  scarcity = null;
  shed = [];
  const configuration = {
    self: 1,
    peers: [
      { index: 2, peerId: '12D3KooWpeer-two' },
      { index: 0, peerId: '12D3KooWpeer-zero' },
    ],
    limits: defaultLimits,
    api: { host: '127.0.0.1', port: 0, requestTimeoutMs: 60_000, greatestConnections: 3 },
  };
  const { fetch, direct } = createApi({
    node,
    configuration,
    metrics,
    stepMessages,
    seated: () => [null, null, { peerId: '12D3KooWnewcomer' } as Seat],
    clock: { calendarMs: () => 1_000, monotonicMs: () => 20 },
    pressure: { scarcity: () => scarcity },
    refusing: refusing.signal,
    givingUp: givingUp.signal,
  });
  server = await serveApi(fetch, configuration.api, { direct, onShed: () => shed.push('connection') });
});
afterEach(async () => {
  metrics.close();
  givingUp.abort();
  await server.close(0);
});

const url = (path: string) => `http://127.0.0.1:${server.port}${path}`;
const register = '/api/v1/registers/k';
const transactions = '/api/v1/transactions';
const locks = '/api/v1/locks';
const send = (method: string, path: string, body?: unknown, headers: Record<string, string> = {}) =>
  fetch(url(path), {
    method,
    headers: body === undefined ? headers : { 'content-type': 'application/json', ...headers },
    ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  });
const nodeName = 'node-0-0123456789abcdef';
const identity = { client: 'c1', sequence: 7, expiresAfterView: 100 };

describe('a register', () => {
  test('is read, with the proof of the answer', async () => {
    const response = await send('GET', `${register}?client=c1&sequence=7&expiresAfterView=100`);
    const { proof: json, ...answer } = await response.json();

    expect(response.status).toBe(200);
    expect(answer).toEqual({ kind: 'value', value: 'v', version: 4, ...identity, view: 9, height: 5 });
    expect(proofFromJson(json)).toEqual(proof);
    expect(node.submitted).toEqual([{ ...identity, operation: { kind: 'read', key: 'k' } }]);
  });

  test('is written and compared, by any key that a URL can hold', async () => {
    await send('PUT', '/api/v1/registers/a%2Fb%20%C3%A9', { value: 'x', ...identity });
    await send('PUT', register, { value: null });
    await send('POST', `${register}/compare-and-set`, { expected: null, value: 'y' });

    expect(node.submitted.map((request) => request.operation)).toEqual([
      { kind: 'write', key: 'a/b é', value: 'x' },
      { kind: 'write', key: 'k', value: null },
      { kind: 'compare-and-set', key: 'k', expected: null, value: 'y' },
    ]);
  });

  test('gives a request without an identity one of its own', async () => {
    await send('GET', register);
    await send('GET', register);
    const [first, second] = node.submitted;

    expect(first).toMatchObject({ client: expect.stringMatching(/^node-1-/), sequence: 0, expiresAfterView: 1010 });
    expect(second).toMatchObject({ client: first!.client, sequence: 1 });
  });
});

describe('a transaction', () => {
  test('names what it has read and what it changes', async () => {
    const reads = [{ key: 'a', version: 3 }];
    const changes = [
      { kind: 'write', key: 'a', value: null },
      { kind: 'append', key: 'b/é', value: 'x' },
    ];
    await send('POST', transactions, { reads, changes, ...identity });
    await send('POST', transactions, { changes });

    expect(node.submitted[0]).toEqual({ ...identity, operation: { kind: 'transaction', reads, changes } });
    expect(node.submitted[1]!.operation).toEqual({ kind: 'transaction', reads: [], changes });
  });

  test('that is out of date is answered with the conflict and its proof, as a compare-and-set is', async () => {
    node.answer = 'conflict';
    const response = await send('POST', transactions, { changes: [{ kind: 'append', key: 'a', value: 'x' }] });

    expect(response.status).toBe(200);
    expect(await response.json()).toMatchObject({ ...results.conflict, proof: { position: 0 } });
  });

  test('begins with a read of several registers at one moment', async () => {
    await send('POST', `${transactions}/read`, { keys: ['a', 'b'], ...identity });

    expect(node.submitted).toEqual([{ ...identity, operation: { kind: 'read-together', keys: ['a', 'b'] } }]);
  });
});

describe('a lock', () => {
  test('is acquired, renewed and released, and guards a write', async () => {
    const guard = { lock: 'l/é', token: 3 };
    const seen = { token: 2, renewals: 1 };
    await send('POST', `${locks}/acquire`, { lock: 'l/é', holder: 'a', leaseMs: 300, ...identity });
    await send('POST', `${locks}/acquire`, { lock: 'l/é', holder: 'a', leaseMs: 300, seen });
    await send('POST', `${locks}/renew`, guard);
    await send('PUT', register, { value: 'x', guard });
    await send('POST', `${locks}/release`, guard);

    const acquired = { kind: 'acquire-lock', lock: 'l/é', holder: 'a', leaseMs: 300 };
    expect(node.submitted[0]).toEqual({ ...identity, operation: { ...acquired, seen: null } });
    expect(node.submitted.slice(1).map(({ operation }) => operation)).toEqual([
      { ...acquired, seen },
      { kind: 'renew-lock', ...guard },
      { kind: 'guarded-write', key: 'k', value: 'x', guard },
      { kind: 'release-lock', ...guard },
    ]);
  });

  test('that another holds is answered with what to watch, and its proof', async () => {
    node.answer = 'taken';
    const response = await send('POST', `${locks}/acquire`, { lock: 'l', holder: 'b', leaseMs: 300 });

    expect(response.status).toBe(200);
    expect(await response.json()).toMatchObject({ ...results.taken, proof: { position: 0 } });
  });
});

const definition = `id: f
name: Greets
version: "1"
owner: o
steps:
  - id: greet
    type: task
    source: |
      return { output: 'hello' }
`;

describe('a flow', () => {
  const create = (text: string) => send('POST', '/api/v1/flows', text, { 'content-type': 'application/yaml' });

  test('is created from YAML, and from JSON', async () => {
    expect((await create(definition)).status).toBe(200);
    const { operation } = node.submitted[0]!;
    expect(operation).toMatchObject({ kind: 'create-flow', flow: { id: 'f', steps: [{ id: 'greet', type: 'task' }] } });

    const steps = [{ id: 'greet', type: 'task', source: "return { output: 'hello' }\n" }];
    expect(
      (await send('POST', '/api/v1/flows', { id: 'f', name: 'Greets', version: '1', owner: 'o', steps })).status,
    ).toBe(200);
    expect(node.submitted[1]!.operation).toEqual(operation);
  });

  test('that is malformed is refused with the path of the field and its line', async () => {
    const response = await create(definition.replace('type: task', 'type: taks'));
    expect(response.status).toBe(400);
    expect((await response.json()).error).toMatchObject({
      code: 'bad-flow',
      path: 'steps[0].type',
      line: 7,
      outcome: 'fail',
    });
    expect(node.submitted).toEqual([]);
  });

  test('is started, with the time that its steps see', async () => {
    await send('POST', '/api/v1/flows/f/start', { input: { a: 1 }, version: '2', startedAtMs: 7, ...identity });
    await send('POST', '/api/v1/flows/f/start', {});
    expect(node.submitted[0]).toEqual({
      ...identity,
      operation: { kind: 'start-flow', flow: 'f', version: '2', input: { a: 1 }, startedAtMs: 7 },
    });
    expect(node.submitted[1]!.operation).toMatchObject({ version: null, input: null, startedAtMs: expect.any(Number) });
  });

  test('is listed, and not found when it is not there', async () => {
    expect(await (await send('GET', '/api/v1/flows')).json()).toEqual(flowsView.list());
    expect((await send('GET', '/api/v1/flows/other')).status).toBe(404);
  });
});

describe('an execution', () => {
  test('is read in order, and locally with its height', async () => {
    await send('GET', `/api/v1/executions/${identifier}`);
    expect(node.submitted[0]!.operation).toEqual({ kind: 'read-execution', execution: identifier });

    const local = await (await send('GET', `/api/v1/executions/${identifier}?consistency=local`)).json();
    expect(local).toMatchObject({
      height: 5,
      checkpoints: ['bafy1'],
      execution: { id: identifier, definition: '08'.repeat(32) },
    });
    expect((await send('GET', '/api/v1/executions/none?consistency=local')).status).toBe(404);
  });

  test('is found by its flow and its status', async () => {
    const found = await (await send('GET', '/api/v1/executions?flow=f&status=running')).json();
    expect(found.executions).toHaveLength(1);
    const asleep = await send('GET', '/api/v1/executions?status=asleep');
    expect([asleep.status, (await asleep.json()).error.message]).toEqual([
      400,
      'status has to be running or paused or completed or failed or aborted',
    ]);
  });

  test('is paused, resumed and aborted, and shows its log', async () => {
    for (const control of ['pause', 'resume', 'abort']) {
      await send('POST', `/api/v1/executions/${identifier}/${control}`, {});
    }
    expect(node.submitted.map(({ operation }) => operation)).toEqual(
      ['pause', 'resume', 'abort'].map((control) => ({
        kind: 'control-execution',
        execution: identifier,
        control,
      })),
    );
    const logs = await (await send('GET', `/api/v1/executions/${identifier}/logs`)).json();
    expect(logs).toMatchObject({ lines: execution.log, messages: [said] });
  });
});

test('an event is published with what comes with it', async () => {
  await send('POST', '/api/v1/events/paid', { payload: { order: 1 } });
  expect(node.submitted[0]!.operation).toEqual({ kind: 'publish-event', event: 'paid', payload: { order: 1 } });
});

test('what does not fit the state is a conflict, and did not happen', async () => {
  node.answer = 'refused-result';
  const response = await send('POST', `/api/v1/executions/${identifier}/resume`, {});
  expect([response.status, (await response.json()).error]).toEqual([
    409,
    { code: 'conflict', message: 'it runs already', outcome: 'fail' },
  ]);
});

describe('bad input', () => {
  test.each<[string, string, string, unknown, number, string]>([
    ['an unknown field', 'PUT', register, { value: 'x', vlaue: 'y' }, 400, 'vlaue'],
    ['a wrong type', 'PUT', register, { value: 5 }, 400, 'value'],
    ['a missing field', 'POST', `${register}/compare-and-set`, { value: 'x' }, 400, 'expected'],
    ['half a surrogate pair', 'PUT', register, '{"value":"\\ud800"}', 400, 'value'],
    ['a value too long', 'PUT', register, { value: 'é'.repeat(16_000) }, 400, 'value'],
    ['no object', 'PUT', register, [], 400, ''],
    ['no JSON', 'PUT', register, '{"value":', 400, ''],
    ['a signature that is none', 'PUT', register, { value: 'x', ...identity, signature: 'AA' }, 400, 'signature'],
    ['part of an identity', 'PUT', register, { value: 'x', client: 'c', sequence: 1 }, 400, 'expiresAfterView'],
    ['a bad client', 'PUT', register, { value: 'x', ...identity, client: 'a b' }, 400, 'client'],
    ['a client with the name of a node', 'PUT', register, { value: 'x', ...identity, client: nodeName }, 400, 'client'],
    ['a negative sequence', 'PUT', register, { value: 'x', ...identity, sequence: -1 }, 400, 'sequence'],
    [
      'an expiry too far ahead',
      'PUT',
      register,
      { value: 'x', ...identity, expiresAfterView: 10 ** 9 },
      400,
      'expiresAfterView',
    ],
    ['an unknown query field', 'GET', `${register}?fresh=1`, undefined, 400, 'fresh'],
    [
      'a sequence that is no number',
      'GET',
      `${register}?client=c&sequence=x&expiresAfterView=1`,
      undefined,
      400,
      'sequence',
    ],
    ['a broken escape in the key', 'GET', '/api/v1/registers/%E0%A4%A', undefined, 400, 'key'],
    ['a key too long', 'GET', `/api/v1/registers/${'k'.repeat(257)}`, undefined, 400, 'key'],
    ['a lock without a name', 'POST', `${locks}/renew`, { lock: '', token: 1 }, 400, 'lock'],
    ['no holder', 'POST', `${locks}/acquire`, { lock: 'l', leaseMs: 300 }, 400, 'holder'],
    ['an endless lease', 'POST', `${locks}/acquire`, { lock: 'l', holder: 'a', leaseMs: 1e9 }, 400, 'leaseMs'],
    ['a guard without a token', 'PUT', register, { value: 'x', guard: { lock: 'l' } }, 400, 'guard.token'],
    ['no changes', 'POST', transactions, { reads: [] }, 400, 'changes'],
    [
      'a change of no known kind',
      'POST',
      transactions,
      { changes: [{ kind: 'erase', key: 'a' }] },
      400,
      'changes[0].kind',
    ],
    [
      'an append of nothing',
      'POST',
      transactions,
      { changes: [{ kind: 'append', key: 'a', value: null }] },
      400,
      'changes[0].value',
    ],
    [
      'a version that is none',
      'POST',
      transactions,
      { reads: [{ key: 'a', version: -1 }], changes: [{ kind: 'append', key: 'a', value: 'x' }] },
      400,
      'reads[0].version',
    ],
    ['too many keys', 'POST', `${transactions}/read`, { keys: Array(65).fill('a') }, 400, 'keys'],
    ['an empty key', 'POST', `${transactions}/read`, { keys: ['a', ''] }, 400, 'keys[1]'],
  ])('such as %s is refused with the path of the field', async (_, method, path, body, code, field) => {
    const response = await send(method, path, body);

    expect(response.status).toBe(code);
    expect(await response.json()).toEqual({
      error: { code: 'bad-input', message: expect.any(String), path: field, outcome: 'fail' },
    });
    expect(node.submitted).toEqual([]);
  });

  test('such as an input that has no place in a request is refused with what is wrong with it', async () => {
    node.answer = 'refused';
    const errorOf = async (input: string) => {
      const response = await send('POST', '/api/v1/flows/f/start', `{"input":${input}}`);
      return [response.status, (await response.json()).error.message];
    };
    expect(await errorOf(JSON.stringify('x'.repeat(20_000)))).toEqual([
      400,
      'input has to be 0 to 16384 bytes of UTF-8 long',
    ]);
    expect(await errorOf('['.repeat(9_000) + ']'.repeat(9_000))).toEqual([400, 'input is nested more than 64 deep']);
  });

  test('such as a body too large is refused, whether its length was said or not', async () => {
    const body = JSON.stringify({ value: 'x'.repeat(400_000) });
    expect((await send('PUT', register, body)).status).toBe(413);
    const stream = new Blob([body]).stream();
    const chunked = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: stream, duplex: 'half' };
    expect((await fetch(url(register), chunked as RequestInit)).status).toBe(413);
    expect(node.submitted).toEqual([]);
  });

  test('such as a body of no declared type is refused: a foreign web page can send that', async () => {
    expect((await send('PUT', register, '{"value":"x"}', { 'content-type': 'text/plain' })).status).toBe(415);
  });

  test('such as a body in another encoding is refused, and one in UTF-8 is read', async () => {
    const text = definition.replace('Greets', 'Grüßt');
    const create = (body: Buffer) =>
      fetch(url('/api/v1/flows'), { method: 'POST', headers: { 'content-type': 'application/yaml' }, body });
    const refused = await create(Buffer.from(text, 'latin1'));
    expect([refused.status, (await refused.json()).error.message]).toEqual([400, 'the body is no text in UTF-8']);

    await create(Buffer.from(`\ufeff${text}`));
    expect(node.submitted.map(({ operation }) => operation)).toMatchObject([{ flow: { name: 'Grüßt' } }]);
  });

  test('such as an unknown path or method is told apart', async () => {
    const missing = await send('GET', '/api/v1/nothing');
    expect([missing.status, (await missing.json()).error.code]).toEqual([404, 'not-found']);

    const wrong = await send('DELETE', register);
    expect([wrong.status, wrong.headers.get('allow')]).toEqual([405, 'GET, HEAD, PUT']);
  });
});

describe('an answer that is none', () => {
  test.each<[ScriptedNode['answer'], number, string]>([
    ['overloaded', 503, 'fail'],
    ['no-quorum', 503, 'fail'],
    ['removed', 503, 'fail'],
    ['storage-failed', 503, 'fail'],
    ['refused', 413, 'fail'],
    ['expired', 410, 'fail'],
    ['expired-result', 410, 'fail'],
  ])('%s has status %i and says that nothing happened', async (answer, code, outcome) => {
    node.answer = answer;
    const response = await send('PUT', register, { value: 'x' });

    expect(response.status).toBe(code);
    expect((await response.json()).error).toMatchObject({ code: answer.replace('-result', ''), outcome });
  });

  test('in time says that nobody can tell, and waits no longer', async () => {
    await server.close(0);
    const configuration = {
      self: 1,
      peers: [],
      limits: defaultLimits,
      api: { host: '127.0.0.1', port: 0, requestTimeoutMs: 1, greatestConnections: 50 },
    };
    const parts = {
      node,
      configuration,
      metrics,
      stepMessages,
      clock: { calendarMs: () => 1_000, monotonicMs: () => 20 },
      pressure: { scarcity: () => scarcity },
      refusing: refusing.signal,
      givingUp: givingUp.signal,
    };
    const { fetch: routed, direct } = createApi(parts);
    server = await serveApi(routed, configuration.api, { direct });
    node.answer = 'never';
    const response = await send('PUT', register, { value: 'x' });

    expect(response.status).toBe(504);
    expect((await response.json()).error).toMatchObject({ code: 'timeout', outcome: 'info' });
    expect(node.withdrawn).toBe(1);
  });

  test('before a stop says so, and requests since are refused as not happened', async () => {
    node.answer = 'never';
    const waiting = send('PUT', register, { value: 'x' });
    await expect.poll(() => node.submitted.length).toBe(1);
    refusing.abort();
    const late = await send('PUT', register, { value: 'x' });
    expect([late.status, (await late.json()).error.outcome]).toEqual([503, 'fail']);
    expect(late.headers.get('connection')).toBe('close');

    givingUp.abort();
    const response = await waiting;
    expect([response.status, (await response.json()).error.outcome]).toEqual([504, 'info']);
  });

  test('is waited for no longer than its client does', async () => {
    node.answer = 'never';
    const gone = new AbortController();
    const waiting = fetch(url(register), { signal: gone.signal }).catch(() => 'gone');
    await expect.poll(() => node.submitted.length).toBe(1);
    gone.abort();

    expect(await waiting).toBe('gone');
    await expect.poll(() => node.withdrawn).toBe(1);
  });
});

test('clients past the greatest number of connections are refused at once, which is told once', async () => {
  const clients = Array.from({ length: 6 }, () => connect(server.port, '127.0.0.1'));
  const closed = clients.map((client) => once(client, 'close'));
  await Promise.all(closed.slice(3));

  expect(clients.map((client) => client.closed)).toEqual([false, false, false, true, true, true]);
  expect(shed).toEqual(['connection']);
  for (const client of clients) {
    client.destroy();
  }
  await Promise.all(closed);
  expect((await send('GET', register)).status).toBe(200);
});

test('a connection outlives those of the balancers before a node, which mostly keep them for a minute', async () => {
  const { headers } = await send('GET', register);
  expect(Number(/timeout=(\d+)/.exec(headers.get('keep-alive') ?? '')?.[1])).toBeGreaterThan(60);
});

describe('the system', () => {
  test('tells its health', async () => {
    expect(await (await send('GET', '/api/v1/system/health')).json()).toEqual({
      status: 'ok',
      self: 1,
      ...status,
      documents: 'cd',
      broadcast: 'ef',
      blocks: { held: 3, missing: 1, lost: 0 },
      executionsUnderWay: 1,
      clock: { calendarMs: 1_000, monotonicMs: 20 },
    });
  });

  test('is degraded while no quorum can be reached, and failing when the node itself is', async () => {
    const statusWith = async (changes: Partial<NodeStatus>) => {
      node.status = () => ({ ...status, ...changes });
      return (await (await send('GET', '/api/v1/system/health')).json()).status;
    };
    expect(await statusWith({ reasons: ['too few nodes vote'] })).toBe('degraded');
    expect(await statusWith({ reasons: ['the disk refuses writes'], condition: 'failing' })).toBe('failing');
  });

  test('tells what is scarce, and turns new work away, before it reads it, when that would take the rest', async () => {
    scarcity = { level: 'degraded', resource: 'descriptors', share: 1 };
    expect((await send('PUT', register, { value: 'x' })).status).toBe(200);
    scarcity = { level: 'overloaded', resource: 'memory', share: 0.9 };
    expect(await (await send('GET', '/api/v1/system/health')).json()).toMatchObject({
      status: 'degraded',
      pressure: scarcity,
      reasons: ['the node uses 90 % of its memory'],
    });
    node.submitted.length = 0;
    for (const path of [register, transactions]) {
      const refused = await send('PUT', path, 'no JSON that anybody reads');
      expect((await refused.json()).error).toMatchObject({
        code: 'overloaded',
        message: 'the node has taken 90 % of the memory that it can have: ask another one',
        outcome: 'fail',
      });
    }
    expect(node.submitted).toEqual([]);
  });

  test('lists and unpins files with a full disk, and takes no new ones', async () => {
    scarcity = { level: 'overloaded', resource: 'disk', share: 0.9 };
    const pin = `/api/v1/pins/${cidOf(digest(1))}`;
    expect((await send('GET', '/api/v1/pins')).status).toBe(200);
    expect((await send('DELETE', pin)).status).toBe(200);
    expect((await send('PUT', pin)).status).toBe(503);
  });

  test('of a removed validator refuses reads of its stale state, too', async () => {
    node.status = () => ({ ...status, condition: 'removed' });
    for (const path of ['documents', 'seats', 'pins']) {
      expect((await (await send('GET', `/api/v1/${path}`)).json()).error).toMatchObject({ code: 'removed' });
    }
    expect(await (await send('GET', '/api/v1/system/health')).json()).toMatchObject({ status: 'removed' });
  });

  test('tells the validators as this node sees them, also one who has come since it was configured', async () => {
    expect(await (await send('GET', '/api/v1/system/nodes')).json()).toEqual({
      nodes: [
        { index: 0, peerId: '12D3KooWpeer-zero', self: false, connected: false, leads: false },
        { index: 1, self: true, connected: true, leads: false },
        { index: 2, peerId: '12D3KooWnewcomer', self: false, connected: true, leads: true },
      ],
    });
  });

  test('tells its metrics', async () => {
    metrics.observeEvent('finalized', { height: 1 });
    metrics.observeEvent('vote', { kind: 'finalize', view: 1 });
    await send('GET', register);
    const text = await (await send('GET', '/metrics')).text();

    expect(text).toContain('qflow_finalized_height 5');
    expect(text).toContain('qflow_blocks_finalized_total 1');
    expect(text).toContain('qflow_votes_total{kind="finalize"} 1');
    expect(text).toContain('qflow_condition{condition="voting"} 1');
    expect(text).toContain('qflow_http_request_seconds_count{method="GET",status="200"} 1');
    expect(text).not.toMatch(/NaN|Infinity$/m);
  });
});

describe('the server', () => {
  test('stops although a client keeps its connection', async () => {
    const agentless = httpRequest({
      port: server.port,
      host: '127.0.0.1',
      path: register,
      headers: { connection: 'keep-alive' },
    });
    const status = await new Promise((resolve) => {
      agentless.on('response', (response) => response.resume().on('end', () => resolve(response.statusCode)));
      agentless.end();
    });
    expect(status).toBe(200);

    const half = connect(server.port, '127.0.0.1');
    half.on('error', () => {});
    await new Promise((resolve) => half.write('GET / HTTP/1.1\r\nhost:', resolve));
    await server.close(50);
    await expect(fetch(url(register))).rejects.toThrow();
  });

  test('says which port is taken', async () => {
    const taken = { host: '127.0.0.1', port: server.port, requestTimeoutMs: 1, greatestConnections: 1 };

    await expect(serveApi(new Hono().fetch, taken)).rejects.toMatchObject({ code: 'EADDRINUSE' });
  });
});

describe('documents', () => {
  const plan = '/api/v1/documents/plan';
  const put = (body: unknown) => send('PUT', `${plan}/entries/a%2Fb`, body);

  test('are listed, and read as this node has them', async () => {
    expect(await (await send('GET', '/api/v1/documents')).json()).toEqual({
      documents: [{ name: 'plan', entries: 1, bytes: 40 }],
    });
    expect(await (await send('GET', plan)).json()).toEqual({
      name: 'plan',
      entries: [{ field: 'a/b', value: '1' }],
      digest: 'ab',
    });
    expect(await (await send('GET', `${plan}/entries/a%2Fb`)).json()).toEqual({
      document: 'plan',
      field: 'a/b',
      value: '1',
    });
  });

  test('are changed entry by entry, or by several changes at once', async () => {
    expect((await put({ value: '2' })).status).toBe(200);
    expect((await send('DELETE', `${plan}/entries/c`)).status).toBe(200);
    const changes = [
      { field: 'd', value: '4' },
      { field: 'e', value: null },
    ];
    expect(await (await send('POST', plan, { changes })).json()).toEqual({ document: 'plan', changes: 2 });
    expect(node.updates).toEqual([
      { document: 'plan', changes: [{ field: 'a/b', value: '2' }] },
      { document: 'plan', changes: [{ field: 'c', value: null }] },
      { document: 'plan', changes },
    ]);
  });

  test.each([
    ['GET', '/api/v1/documents/none', undefined, 404, { code: 'not-found' }],
    ['GET', `${plan}/entries/none`, undefined, 404, { code: 'not-found' }],
    ['PUT', `${plan}/entries/a`, { value: 7 }, 400, { code: 'bad-input', path: 'value' }],
    ['POST', plan, { changes: 'all' }, 400, { code: 'bad-input', path: 'changes' }],
    ['POST', `/api/v1/documents/${'n'.repeat(129)}`, { changes: [] }, 400, { code: 'bad-input', path: 'document' }],
    ['PUT', `${plan}/entries/%zz`, { value: '1' }, 400, { code: 'bad-input', path: 'field' }],
  ])('%s %s with %j is refused by name', async (method, path, body, status, error) => {
    const answer = await send(method, path, body);
    expect(answer.status).toBe(status);
    expect(await answer.json()).toMatchObject({ error: { ...error, outcome: 'fail' } });
  });

  test.each([
    [{ outcome: 'fail', reason: 'document-full' }, 409, 'fail'],
    [{ outcome: 'fail', reason: 'overloaded' }, 503, 'fail'],
    [{ outcome: 'info', reason: 'storage-failed' }, 500, 'info'],
  ] as const)('an update that ends as %j says whether it surely did not happen', async (given, status, outcome) => {
    node.documentAnswer = given;
    const answer = await put({ value: '2' });
    expect(answer.status).toBe(status);
    expect(await answer.json()).toMatchObject({ error: { code: given.reason, outcome } });
  });

  test('an update that waits when the node stops may have happened; a later one surely has not', async () => {
    node.documentAnswer = 'never';
    const waiting = put({ value: '2' });
    await expect.poll(() => node.updates.length).toBe(1);
    refusing.abort();
    givingUp.abort();
    expect(await (await waiting).json()).toMatchObject({ error: { code: 'stopping', outcome: 'info' } });
    expect(await (await put({ value: '3' })).json()).toMatchObject({ error: { code: 'stopping', outcome: 'fail' } });
  });

  test('stand in the health, and in the metrics', async () => {
    metrics.readDocuments(node.documents);
    expect(await (await send('GET', '/api/v1/system/health')).json()).toMatchObject({ documents: 'cd' });
    const text = await (await send('GET', '/api/v1/system/metrics')).text();
    expect(text).toContain('qflow_documents 1');
    expect(text).toContain('qflow_document_bytes 40');
  });
});

describe('broadcast', () => {
  const path = '/api/v1/broadcast';

  test('takes an event, and shows what was delivered after a place', async () => {
    const answer = await send('POST', path, { payload: 'hello' });
    expect([answer.status, await answer.json()]).toEqual([200, { id: '2-a-1' }]);
    expect(await (await send('GET', path)).json()).toEqual({ oldest: 1, events: delivered });
    expect(await (await send('GET', `${path}?after=1&limit=1`)).json()).toEqual({ oldest: 1, events: [delivered[1]] });
  });

  test.each([
    ['POST', path, { payload: 7 }, 'payload'],
    ['POST', path, { payload: 'x'.repeat(4_097) }, 'payload'],
    ['GET', `${path}?after=-1`, undefined, 'after'],
    ['GET', `${path}?limit=1001`, undefined, 'limit'],
    ['GET', `${path}?since=1`, undefined, 'since'],
  ])('%s %s is refused by name', async (method, where, body, name) => {
    const answer = await send(method, where, body);
    expect(answer.status).toBe(400);
    expect(await answer.json()).toMatchObject({ error: { code: 'bad-input', path: name, outcome: 'fail' } });
  });

  test.each([
    [{ outcome: 'fail', reason: 'overloaded' }, 503],
    [{ outcome: 'info', reason: 'storage-failed' }, 500],
  ] as const)('an event that ends as %j says whether it surely did not happen', async (given, status) => {
    node.publishAnswer = given;
    const answer = await send('POST', path, { payload: 'hello' });
    expect(answer.status).toBe(status);
    expect(await answer.json()).toMatchObject({ error: { code: given.reason, outcome: given.outcome } });
  });
});
