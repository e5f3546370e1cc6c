import type { IncomingMessage, ServerResponse } from 'node:http';
import type { PlannedOperation } from '@qflow/core';
import { expect, test } from 'vitest';
import { readOf, writeOf } from '../application/application.ts';
import { items } from '../application/workload.ts';
import { serve, systemAt } from '../testing/served.ts';

type Handler = (request: IncomingMessage & { body: string }, response: ServerResponse) => unknown;

async function applicationAt(description: object, handle: Handler) {
  const seen: string[] = [];
  const url = await serve(async (request, response) => {
    seen.push(`${request.method} ${request.url}`);
    handle(Object.assign(request, { body: (await request.toArray()).join('') }), response);
  });
  const system = await systemAt([url], { write: 'POST /notes {value}', read: 'GET /notes/{write.id}', ...description });
  const { application, secrets } = system.described;
  return {
    seen,
    secrets,
    send(operation: PlannedOperation = writeOf()) {
      const client = system.cluster.client(system.cluster.nodes[0]!);
      return client.apply(operation, 60_000).finally(() => client.close());
    },
    preflight: () => system.preflight(items(application)),
  };
}

test('clients share one login until its credentials are rejected, and these become secrets', async () => {
  let token = 't0ken';
  const { send, seen, secrets } = await applicationAt(
    { login: 'POST /auth/session', headers: { token: '{login.auth.token}' } },
    ({ url, headers }, response) => {
      if (url === '/auth/session')
        return response
          .setHeader('set-cookie', 'sid=c00kie; Path=/; HttpOnly')
          .end(JSON.stringify({ auth: { token } }));
      response.writeHead(headers.token === token && headers.cookie === 'sid=c00kie' ? 201 : 401).end('{"id": 1}');
    },
  );

  expect(await Promise.all([send(), send()])).toMatchObject([{ type: 'ok' }, { type: 'ok' }]);
  token = 'n3xt';
  expect(await Promise.all([send(), send()])).toMatchObject([{ type: 'ok' }, { type: 'ok' }]);
  expect(seen.filter((line) => line.includes('session'))).toHaveLength(2);
  expect([...secrets].sort()).toEqual(['c00kie', 'n3xt', 't0ken']);
});

test('a boolean of a step is no secret, and a text under "refused" lets a step pass', async () => {
  const { send, seen, secrets } = await applicationAt(
    { login: 'POST /session', setup: { send: 'POST /users?admin={login.admin}', refused: 'exists' } },
    ({ url = '' }, response) =>
      url.startsWith('/users') ? response.writeHead(400).end('it exists') : response.end('{"id": 1, "admin": false}'),
  );

  expect(await send()).toMatchObject({ type: 'ok' });
  expect(seen).toContain('POST /users?admin=false');
  expect([...secrets]).toEqual([]);
});

test('a wrong path shows the fields of the response, and none of their values', async () => {
  const { preflight } = await applicationAt(
    { login: 'POST /session', headers: { token: '{login.token}' } },
    (_, response) => response.end('{"auth": {"token": "t0ken"}}'),
  );

  expect(await preflight()).toBe(
    'the login failed: its response has nothing for {login.token}; it is a 200 with the fields auth.token. Check "login"',
  );
});

/** A site with forms. It renews its CSRF cookie at the login, and sends a client without a session there. */
function site() {
  const notes = new Map<string, string>();
  const state = { session: 'first-session', isFailing: false };
  const handle: Handler = ({ method, url = '', headers, body }, response) => {
    const cookies = new URLSearchParams(headers.cookie?.replaceAll('; ', '&'));
    const form = new URLSearchParams(body);
    const redirect = (location: string) => response.writeHead(302, { location }).end();
    if (url.startsWith('/login') && method === 'GET')
      return response
        .setHeader('set-cookie', 'csrf=a%26b-token; Path=/; Secure; Domain=shop.example')
        .end('<input name=csrf value="a&amp;b-token">');
    if (method === 'POST' && cookies.get('csrf') !== (form.get('csrf') ?? headers['x-csrf']))
      return response.writeHead(403).end();
    if (url === '/login') {
      response.setHeader('set-cookie', [
        `session=${state.session}; Path=/`,
        'csrf=renewed-token; Path=/',
        'other=1; Path=/admin',
      ]);
      return redirect('/');
    }
    if (cookies.get('session') !== state.session || cookies.has('other') || cookies.get('theme') !== 'dark')
      return redirect(`/login/?next=${url}`);
    if (method === 'GET') return notes.has(url) ? response.end(notes.get(url)) : response.writeHead(404).end();
    if (state.isFailing || notes.has(`/${form.get('id')}`))
      return response.end('<form>Please correct the errors</form>');
    notes.set(`/${form.get('id')}`, form.get('text')!);
    redirect('/');
  };
  const description = {
    login: [{ send: 'GET /login', as: 'form' }, 'POST /login user=ada&csrf={form.csrf}'],
    headers: { 'x-csrf': '{cookie.csrf}', Cookie: 'theme=dark' },
    write: 'POST /notes id={uuid}&text={value}',
    read: 'GET /{uuid}',
    acknowledged: 302,
  };
  return { state, handle, description };
}

test('a login through a form takes its token from the page, and later requests the renewed cookie', async () => {
  const { handle, description } = site();
  const { preflight, secrets } = await applicationAt(description, handle);

  expect(await preflight()).toBeNull();
  expect([...secrets]).toEqual(expect.arrayContaining(['a&b-token', 'renewed-token', 'first-session']));
});

test('a redirect to the login neither acknowledges a write nor hides an item, and a form that is shown again is an error', async () => {
  const { state, handle, description } = site();
  const { preflight, send } = await applicationAt(description, handle);
  await preflight();

  state.session = 'second-session';
  expect(await send(writeOf('qc000000000001'))).toMatchObject({ type: 'ok', exchange: { login: 2 } });
  state.session = 'third-session';
  expect(await send(readOf('qc000000000001'))).toMatchObject({ type: 'ok', value: 'qc000000000001v1' });
  state.isFailing = true;
  expect(await send()).toMatchObject({ type: 'info', exchange: { status: 200 } });
});

test('a login that lets nobody in is told by the redirect that follows it', async () => {
  const { handle, description } = site();
  const { preflight } = await applicationAt({ ...description, headers: { 'x-csrf': '{cookie.csrf}' } }, handle);

  expect(await preflight()).toMatch(/a write was not acknowledged: .* → 401 \(a 302 to the login at \/login/);
});

test('the set-up runs once and in order, goes on where it failed, and hands on fields and headers', async () => {
  let failures = 2;
  const { preflight, send, seen } = await applicationAt(
    {
      setup: [
        { send: 'POST /shops {"name": "test"}', as: 'shop' },
        { send: 'PUT /shops/{shop.id}', headers: { 'if-match': '{shop.header.ETag}' } },
      ],
      write: 'POST /shops/{shop.id}/notes {value}',
    },
    ({ method, url, headers, body }, response) => {
      if (url === '/shops') return response.setHeader('etag', '"v1"').end('{"id": 7}');
      if (method === 'PUT')
        return response.writeHead(failures-- > 0 ? 503 : headers['if-match'] === '"v1"' ? 204 : 412).end();
      response.end(
        method === 'POST' ? JSON.stringify({ id: btoa(body) }) : atob(decodeURIComponent(url!.slice('/notes/'.length))),
      );
    },
  );

  expect(await preflight()).toBeNull();
  expect(await send()).toMatchObject({ exchange: { request: expect.stringContaining('POST /shops/7/notes') } });
  expect(seen.slice(0, 5)).toEqual(['POST /shops', ...Array(3).fill('PUT /shops/7'), 'POST /shops/7/notes']);
  expect(seen.filter((line) => line === 'POST /shops')).toHaveLength(1);
});

test.each([
  [
    { setup: ['GET /', 'POST /shops'] },
    /^setup.1 failed: POST \/shops was answered with 409 Conflict and "taken". Check "setup"$/,
  ],
  [
    { write: 'POST /notes text={value}&csrf={cookie.csrf}', setup: 'GET /' },
    /no response has set {cookie.csrf}; there are {cookie.xsrf}/,
  ],
])('%j is told before any fault', async (description, message) => {
  const { preflight } = await applicationAt(description, ({ method }, response) =>
    response.writeHead(method === 'GET' ? 200 : 409, { 'set-cookie': 'xsrf=1' }).end('taken'),
  );

  expect(await preflight()).toMatch(message);
});

test('requests share their cookies without a login too', async () => {
  const received: unknown[] = [];
  const { send } = await applicationAt({}, ({ headers }, response) => {
    received.push(headers.cookie);
    response.writeHead(201, { 'set-cookie': 'a=1; Path=/' }).end('{"id": 1}');
  });

  await send();
  await send();

  expect(received).toEqual([undefined, 'a=1']);
});
