import { once } from 'node:events';
import { type RequestListener, request, type ServerResponse } from 'node:http';
import { buffer, text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import type { HttpRequest } from '../../../instruments/http/message.ts';
import { MOST_BODY_BYTES, send } from '../../../instruments/http/upstream.ts';
import { serving } from '../../../testing/serving.ts';
import { RecordingProxy } from './proxy.ts';

const NEVER = 600_000;
const echo: RequestListener = async (given, response) => response.end(await buffer(given));

async function recording(listener: RequestListener, stallsMs = {}, isBusy = async () => false) {
  const upstream = await serving(listener);
  const proxy = new RecordingProxy(() => upstream, {
    read: NEVER,
    write: NEVER,
    again: 0,
    busy: NEVER,
    open: 0,
    ...stallsMs,
  });
  await proxy.listen();
  onTestFinished(() => proxy.close());
  const [log, requests] = [[] as string[], [] as HttpRequest[]];
  proxy.record({
    isBusy,
    onError: (thrown) => log.push(`${thrown}`),
    async onRequest(one, forward) {
      requests.push(one);
      log.push(one.url);
      const response = await forward();
      log.push(typeof response === 'string' ? response : `${response.status} ${response.body}`.trim());
    },
  });
  const post = (path: string, body = '') => fetch(proxy.url + path, { method: 'POST', body, redirect: 'manual' });
  return { proxy, upstream, log, requests, post };
}

test('concurrent requests pass one at a time, on loopback', async () => {
  const { proxy, log, requests, post } = await recording(echo);
  const paths = ['/a', '/b', '/c', '/d'];

  expect(await Promise.all(paths.map(async (path) => (await post(path, path)).text()))).toEqual(paths);
  expect(log).toEqual(requests.flatMap(({ url }) => [url, `200 ${url}`]));
  expect(proxy.url).toMatch(/^http:\/\/127\.0\.0\.1:/);
});

test.each([
  ['in chunks', { 'transfer-encoding': 'chunked' }],
  ['with an offer of HTTP/2', { connection: 'Upgrade', upgrade: 'h2c' }],
])('an upload %s replays byte for byte', async (_, headers) => {
  const { proxy, upstream, requests } = await recording(echo);
  const body = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
  const [response] = await once(request(proxy.url, { method: 'PUT', headers }).end(body), 'response');

  expect(await buffer(response)).toEqual(body);
  expect(await send(upstream, requests[0]!, NEVER, new AbortController().signal)).toMatchObject({ body });
});

test('bodies beyond the bound pass whole, and are not kept', async () => {
  const large = 'x'.repeat(MOST_BODY_BYTES + 500_000);
  const { log, requests, post } = await recording(async (given, response) =>
    response.end(`${(await buffer(given)).length || large}`),
  );

  expect(await (await post('/up', large)).text()).toBe(`${large.length}`);
  expect((await (await post('/down')).text()).length).toBe(large.length);
  expect(log).toEqual(['/up', 'too-large', '/down', 'stream']);
  expect(requests[0]!.body).toHaveLength(0);
});

test('the recording gets a compressed body as text, and a redirect stays on the proxy', async () => {
  const { proxy, log, post } = await recording(({ socket }, response) =>
    response
      .writeHead(303, { 'content-encoding': 'gzip', location: `http://127.0.0.1:${socket.localPort}/next` })
      .end(gzipSync('moved')),
  );

  expect((await post('/a')).headers.get('location')).toBe(`${proxy.url}/next`);
  expect(log).toEqual(['/a', '303 moved']);
});

test.each([
  ['a stream of events', 'text/event-stream', {}, false],
  ['a long poll', 'text/plain', { read: 0 }, false],
  ['a long poll that keeps querying', 'text/plain', { read: 0, busy: 0 }, true],
])('%s does not block the write that it waits for', async (_, type, stallsMs, isBusy) => {
  let open: ServerResponse;
  const { proxy, upstream, log, post } = await recording(
    ({ method }, response) => {
      if (method === 'POST') return open.end('news', () => response.end());
      open = response.writeHead(200, { 'content-type': type });
      return open.write('first ');
    },
    stallsMs,
    async () => isBusy,
  );
  const polled = fetch(`${proxy.url}/poll`);
  await once(upstream.server, 'request');
  await post('/write');

  expect(await (await polled).text()).toBe('first news');
  expect(log).toEqual(['/poll', 'stream', '/write', '200']);
});

test.each([
  ['GET', { read: 0 }, false],
  ['GET', { read: 0 }, true],
  ['POST', { read: 0 }, false],
])(
  'an open response to %s reaches a client that waits for its first line (%j, querying: %s)',
  async (method, stallsMs, isBusy) => {
    let open: ServerResponse;
    const { proxy, log, post } = await recording(
      ({ url }, response) => {
        if (url === '/write') return open.write('2\n', () => response.end());
        open = response.writeHead(200, { 'content-type': 'application/x-ndjson' });
        return open.write('1\n');
      },
      stallsMs,
      async () => isBusy,
    );
    const lines = (await fetch(`${proxy.url}/feed`, { method })).body!.pipeThrough(new TextDecoderStream()).getReader();

    expect((await lines.read()).value).toBe('1\n');
    await post('/write');
    expect((await lines.read()).value).toBe('2\n');
    await proxy.endRecording();
    expect(log).toEqual(['/feed', 'stream', '/write', '200']);
  },
);

test('a response that flows and then ends is recorded whole', async () => {
  let open!: ServerResponse;
  const { log, post } = await recording((_, response) => {
    open = response;
    open.write('half ');
  });
  const response = await post('/import');
  open.end('done');

  expect(await response.text()).toBe('half done');
  expect(log).toEqual(['/import', '200 half done']);
});

test('a write that reads its own public address is recorded, and replays', async () => {
  const { proxy, upstream, log, requests, post } = await recording(
    async ({ method, headers }, response) =>
      response.end(method === 'GET' ? 'keys' : await (await fetch(`http://${headers.host}/keys`)).text()),
    { read: 0 },
  );
  await post('/login');
  await proxy.endRecording();

  expect(await send(upstream, requests[0]!, NEVER, new AbortController().signal)).toMatchObject({ status: 200 });
  expect(log).toEqual(['/login', '200 keys']);
});

test('a WebSocket passes beside the recording', async () => {
  const { proxy, upstream, log, post } = await recording(echo);
  upstream.server.on('upgrade', (_, socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n');
    socket.pipe(socket);
  });
  const [, socket] = await once(
    request(proxy.url, { headers: { connection: 'upgrade', upgrade: 'websocket' } }).end(),
    'upgrade',
  );
  await post('/a');
  socket.write('frame');

  expect(`${await once(socket, 'data')}`).toBe('frame');
  expect(log).toEqual(['/a', '200']);
});

test.each(['', 'HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nhalf'])(
  'a connection that breaks after %j breaks for the client too',
  async (sent) => {
    const { log, post } = await recording(({ socket }) => socket.end(sent));

    await expect(post('/a').then(({ body }) => text(body!))).rejects.toThrow();
    expect(log).toEqual(['/a', 'broken']);
  },
);

test('a request that names another server still goes to the application', async () => {
  const other = await serving((_, response) => response.end('other'));
  const { proxy } = await recording((_, response) => response.end('application'));
  const [response] = await once(request(proxy.url, { path: `${other.url}/a` }).end(), 'response');

  expect(await text(response)).toBe('application');
});
