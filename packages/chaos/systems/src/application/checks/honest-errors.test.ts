import { type HistoryRecorder, rehearsal } from '@qflow/core';
import { expect, test } from 'vitest';
import { serve, systemAt } from '../../testing/served.ts';
import { readOf, writeOf } from '../application.ts';
import { honestErrors } from './honest-errors.ts';

type Reply = readonly [status: number, body: unknown];
type Request = 'login' | 'read' | 'write';

/** Writes and reads before, during and after a fault, in which `faulty` replies in place of a sound server. */
async function verdictWith(faulty: (request: Request) => Reply | undefined, { forgets = '', login = false } = {}) {
  const notes: string[] = [];
  let [phase, token] = ['before', 1];
  const url = await serve(async (request, response) => {
    const text = (await request.toArray()).join('');
    const kind = request.url === '/login' ? 'login' : request.method === 'GET' ? 'read' : 'write';
    const sound = (): Reply => {
      if (kind === 'login') return [200, { token }];
      if (login && request.headers.token !== String(token)) return [401, {}];
      if (kind === 'write') return [201, { id: notes.push(text), owner: { name: 'ada' } }];
      const note = notes[Number(request.url!.slice(1)) - 1];
      return note === undefined ? [404, {}] : [200, [note]];
    };
    const [status, body] = (phase === 'fault' ? faulty(kind) : undefined) ?? sound();
    response.writeHead(status).end(JSON.stringify(body));
  });
  const session = login ? { login: 'POST /login', headers: { token: '{login.token}' } } : {};
  const { cluster } = await systemAt([url], { write: 'POST / {value}', read: 'GET /{write.id}', ...session });
  const run = rehearsal(cluster, 60_000, new AbortController().signal);
  const send = async (key: string): Promise<void> => {
    for (const operation of [writeOf(key), readOf('k0x')]) await run.apply(cluster.nodes[0]!, operation);
  };
  for (let item = 0; item < 10; item++) await send(`k${item}x`);
  (run.history as unknown as HistoryRecorder).faultEvent({ f: 'crash', phase: 'proved', value: null });
  if (forgets === 'notes') notes.length = 0;
  if (forgets === 'sessions') token += 1;
  for (phase of ['fault', 'after']) await send(phase);
  return honestErrors({}).check(run.history.soFar());
}
const on =
  (kind: Request, ...reply: Reply) =>
  (request: Request) =>
    request === kind ? reply : undefined;

test.each<[string, Parameters<typeof verdictWith>]>([
  ['1 read got 404 for items that were read before and after', [on('read', 404, {})]],
  ['1 read got 200 without the value for items that were read before and after', [on('read', 200, [])]],
  ['2 requests got 403 for credentials that worked before and after', [() => [403, {}]]],
  [
    '2 requests got 401 for credentials that worked before and after',
    [(request) => [request === 'login' ? 500 : 401, {}], { login: true }],
  ],
  [
    '2 requests got 401 for credentials that worked before and after',
    [on('login', 401, {}), { login: true, forgets: 'sessions' }],
  ],
  ['1 write got 201 without the field "id", which others have', [on('write', 201, null)]],
  ['1 write got 201 without the field "owner.name", which others have', [on('write', 201, { id: 99, owner: null })]],
])('a wrong answer is told: %s', async (reason, given) => {
  expect(await verdictWith(...given)).toMatchObject({ verdict: 'fail', reason });
});

test.each<[string, Parameters<typeof verdictWith>]>([
  ['a 503', [() => [503, {}]]],
  ['a 404 for an item that is lost', [() => undefined, { forgets: 'notes' }]],
  ['a 401 for a session that has ended', [on('login', 503, {}), { login: true, forgets: 'sessions' }]],
  ['a 202 with other fields', [on('write', 202, { id: 99, queued: true })]],
])('%s is honest', async (_, given) => {
  expect(await verdictWith(...given)).toEqual({ verdict: 'pass' });
});

test('only the promise makes a wrong answer fail', () => {
  expect(honestErrors({}).onlyWarns).toBe(true);
  expect(honestErrors({ promises: { honestErrors: true } }).onlyWarns).toBeUndefined();
});
