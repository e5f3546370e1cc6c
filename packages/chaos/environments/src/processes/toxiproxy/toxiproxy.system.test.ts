import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { Toxiproxy } from 'toxiproxy-node-client';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openProxyServer, type ProxyServer } from './server.ts';

let api: ProxyServer;
let echo: Server;
let client: Toxiproxy;
const open: Socket[] = [];

beforeEach(async () => {
  api = await openProxyServer({ port: 0 });
  client = new Toxiproxy(base());
  echo = createServer({ noDelay: true }, (socket) => socket.on('error', () => undefined).pipe(socket));
  echo.listen(0, '127.0.0.1');
  await once(echo, 'listening');
});
afterEach(async () => {
  for (const socket of open.splice(0)) {
    socket.destroy();
  }
  await api.close();
  await api.close();
  echo.close();
});

const base = (): string => `http://${api.address.host}:${api.address.port}`;
const upstream = (): string => `127.0.0.1:${(echo.address() as AddressInfo).port}`;
const created = (name = 'echo') => client.createProxy({ name, listen: '127.0.0.1:0', upstream: upstream() });

function dial(listen: string): Socket {
  const [host, port] = listen.split(':') as [string, string];
  const socket = connect({ host, port: Number(port), noDelay: true });
  socket.on('error', () => undefined);
  open.push(socket);
  return socket;
}

/** How long the echo takes over one connection, in milliseconds. */
async function echoed(socket: Socket, text = 'hello'): Promise<number> {
  const startMs = performance.now();
  socket.write(text);
  const [bytes] = (await once(socket, 'data')) as [Buffer];
  expect(`${bytes}`).toBe(text);
  return performance.now() - startMs;
}

const call = (method: string, path: string, body?: string): Promise<Response> =>
  fetch(`${base()}${path}`, { method, ...(body === undefined ? {} : { body }), headers: { 'user-agent': 'test' } });

describe("the npm client of Toxiproxy's", () => {
  test('makes, finds, lists and removes proxies, which carry bytes', async () => {
    const proxy = await created();
    expect(proxy).toMatchObject({ name: 'echo', enabled: true, upstream: upstream() });
    expect(proxy.listen).toMatch(/^127\.0\.0\.1:[1-9]/);
    await echoed(dial(proxy.listen));

    expect(Object.keys(await client.getAll())).toEqual(['echo']);
    expect((await client.get('echo')).listen).toBe(proxy.listen);
    expect(JSON.parse(await client.getVersion())).toEqual({ version: '2.12.0' });
    await proxy.remove();
    await expect(client.get('echo')).rejects.toThrow('404');
  });

  test('adds latency, changes it, and takes it away', async () => {
    const proxy = await created();
    const socket = dial(proxy.listen);
    const toxic = await proxy.addToxic({
      name: 'slow',
      type: 'latency',
      stream: 'downstream',
      toxicity: 1,
      attributes: { latency: 100, jitter: 0 },
    });
    expect(await echoed(socket)).toBeGreaterThanOrEqual(99);
    await toxic.update({ ...toxic.toJson(), attributes: { latency: 200, jitter: 0 } } as never);
    expect(await echoed(socket)).toBeGreaterThanOrEqual(199);
    expect((await proxy.getToxic('slow')).attributes).toEqual({ latency: 200, jitter: 0 });
    await toxic.update({ ...toxic.toJson(), attributes: { latency: 3_600_000, jitter: 0 } } as never);
    const held = echoed(socket);
    await toxic.remove();
    await held;
  });

  test('takes a proxy down, which breaks its connections, and up again at the same port', async () => {
    const proxy = await created();
    const socket = dial(proxy.listen);
    await echoed(socket);
    const closed = new Promise((resolve) => socket.once('close', resolve));
    const down = await proxy.update({ enabled: false, listen: proxy.listen, upstream: proxy.upstream });
    await closed;
    expect(down.enabled).toBe(false);
    const up = await proxy.update({ enabled: true, listen: proxy.listen, upstream: proxy.upstream });
    expect(up.listen).toBe(proxy.listen);
    await echoed(dial(up.listen));
  });

  test('populates, leaving alone what leads the same way, and resets everything', async () => {
    const proxy = await created();
    const socket = dial(proxy.listen);
    await echoed(socket);
    const proxies = await client.populate([
      { name: 'echo', listen: proxy.listen, upstream: upstream() },
      { name: 'other', listen: '127.0.0.1:0', upstream: upstream() },
    ]);
    expect(Object.keys(proxies)).toEqual(['echo', 'other']);
    await echoed(socket);

    await proxies.other!.addToxic({ name: '', type: 'noop' as never, stream: 'upstream', toxicity: 1, attributes: {} });
    await client.reset();
    expect(await (await call('GET', '/proxies/other/toxics')).json()).toEqual([]);
  });

  test.each([
    ['timeout', { timeout: 20 }],
    ['reset_peer', { timeout: 0 }],
    ['limit_data', { bytes: 3 }],
  ])('breaks connections with %s', async (type, attributes) => {
    const proxy = await created();
    const socket = dial(proxy.listen);
    await echoed(socket);
    const closed = new Promise((resolve) => socket.once('close', resolve));
    await proxy.addToxic({ name: 't', type: type as never, stream: 'downstream', toxicity: 1, attributes });
    socket.write('hello');
    await closed;
  });

  test.each([
    ['bandwidth', { rate: 1_000 }],
    ['slicer', { average_size: 2, size_variation: 1, delay: 10 }],
    ['slow_close', { delay: 10 }],
  ])('bends connections with %s, and every byte arrives', async (type, attributes) => {
    const proxy = await created();
    await proxy.addToxic({ name: 't', type: type as never, stream: 'upstream', toxicity: 1, attributes });
    const socket = dial(proxy.listen);
    socket.end('0123456789');
    let heard = '';
    for await (const bytes of socket) {
      heard += bytes;
    }
    expect(heard).toBe('0123456789');
  });

  test('a rate of 0 holds data, until it is removed, and nothing hangs or is lost', async () => {
    const proxy = await created();
    const socket = dial(proxy.listen);
    await echoed(socket);
    const none = {
      name: 't',
      type: 'bandwidth' as never,
      stream: 'upstream' as const,
      toxicity: 1,
      attributes: { rate: 0 },
    };
    const toxic = await proxy.addToxic(none);
    const answered = once(socket, 'data');
    socket.write('held');
    await toxic.remove();
    expect(`${(await answered)[0]}`).toBe('held');
  });
});

describe('connections', () => {
  const toxic = (type: string, attributes: object, toxicity = 1) => ({
    name: 't',
    type: type as never,
    stream: 'upstream' as const,
    toxicity,
    attributes: attributes as never,
  });
  /** `end` in an orderly way, or the code of the error that broke it. */
  const ending = (socket: Socket): Promise<string> =>
    new Promise((resolve) => {
      socket.once('end', () => resolve('end'));
      socket.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code ?? 'error'));
      socket.resume();
    });

  test('end when their proxy is disabled, and when nobody listens behind it', async () => {
    const proxy = await created();
    const socket = dial(proxy.listen);
    await echoed(socket);
    const ended = ending(socket);
    await proxy.update({ enabled: false, listen: proxy.listen, upstream: proxy.upstream });
    expect(await ended).toBe('end');

    const closed = createServer().listen(0, '127.0.0.1');
    await once(closed, 'listening');
    const { port } = closed.address() as AddressInfo;
    closed.close();
    const nowhere = await client.createProxy({ name: 'n', listen: '127.0.0.1:0', upstream: `127.0.0.1:${port}` });
    expect(await ending(dial(nowhere.listen))).toBe('end');
  });

  /** A connection over a proxy, at both of its ends. */
  async function connected() {
    const proxy = await created();
    const served = once(echo, 'connection');
    const socket = dial(proxy.listen);
    const [server] = (await served) as [Socket];
    await echoed(socket);
    return { proxy, socket, server };
  }

  test('end when the other side breaks', async () => {
    const { socket, server } = await connected();
    const ended = ending(socket);
    server.resetAndDestroy();
    expect(await ended).toBe('end');
  });

  test('are reset by reset_peer once they say something, and not before', async () => {
    const { proxy, socket, server } = await connected();
    await proxy.addToxic(toxic('reset_peer', { timeout: 0 }));
    const heard = once(socket, 'data');
    server.write('unasked');
    expect(`${(await heard)[0]}`).toBe('unasked');
    const ended = ending(socket);
    socket.write('hello');
    expect(await ended).toBe('ECONNRESET');
  });

  test.each([
    ['latency', { latency: 3_600_000 }],
    ['bandwidth', { rate: 0 }],
  ])('that are idle end at once under %s', async (type, attributes) => {
    const { proxy, socket, server } = await connected();
    await proxy.addToxic(toxic(type, attributes));
    const gone = once(server, 'close');
    socket.end();
    await gone;
  });

  test('are hit with the probability that a toxicity says, also where each toxic meets but one', async () => {
    const hits = async (): Promise<string> => {
      const proxy = await created();
      let told = '';
      for (let count = 0; count < 30; count += 1) {
        const added = await proxy.addToxic(toxic('reset_peer', { timeout: 0 }, 0.5));
        const socket = dial(proxy.listen);
        socket.write('hello');
        told += await new Promise<string>((resolve) => {
          socket.once('data', () => resolve('.'));
          socket.once('close', () => resolve('x'));
        });
        socket.destroy();
        await added.remove();
      }
      return told;
    };
    const told = await hits();
    expect(told.replaceAll('.', '').length).toBeGreaterThan(5);
    expect(told.replaceAll('x', '').length).toBeGreaterThan(5);

    await api.close();
    api = await openProxyServer({ port: 0 });
    client = new Toxiproxy(base());
    expect(await hits()).toBe(told);
  });

  test('get the answer to what they said before they closed their half', async () => {
    const proxy = await created();
    const socket = connect({ port: Number(proxy.listen.split(':')[1]), host: '127.0.0.1', allowHalfOpen: true });
    open.push(socket);
    socket.end('question');
    expect(`${(await once(socket, 'data'))[0]}`).toBe('question');
  });

  test('of clients that have gone are not kept by a time-out', async () => {
    const proxy = await created();
    const gone = once(echo, 'connection').then(([served]) => once(served as Socket, 'close'));
    await proxy.addToxic(toxic('timeout', { timeout: 0 }));
    dial(proxy.listen).end();
    await gone;
  });
});

test('a request that never ends holds up no other', async () => {
  const unfinished = connect({ host: '127.0.0.1', port: api.address.port });
  open.push(unfinished);
  await once(unfinished, 'connect');
  unfinished.write('POST /proxies HTTP/1.1\r\nhost: a\r\ncontent-length: 100\r\n\r\n{');
  const proxy = await created();
  await client.reset();
  await proxy.remove();
});

test('a port that is taken fails as Go says it, and leaves the proxies before it', async () => {
  const { port } = echo.address() as AddressInfo;
  const body = [
    { name: 'one', upstream: upstream() },
    { name: 'two', upstream: upstream(), listen: `localhost:${port}` },
    { name: 'three', upstream: upstream() },
  ];
  const response = await call('POST', '/populate', JSON.stringify(body));
  expect(response.status).toBe(500);
  expect(await response.json()).toMatchObject({
    error: `listen tcp 127.0.0.1:${port}: bind: address already in use at proxy 2`,
    proxies: [{ name: 'one' }],
  });
  expect(Object.keys(await client.getAll())).toEqual(['one']);
});

test('metrics tell the bytes of each proxy and what the process uses, where they are wanted', async () => {
  await api.close();
  api = await openProxyServer({ port: 0, metrics: { proxies: true, runtime: true } });
  client = new Toxiproxy(base());
  const { listen } = await created();
  await echoed(dial(listen), 'hello');
  const told = await (await call('GET', '/metrics')).text();

  for (const [count, direction] of [
    ['received', 'upstream'],
    ['sent', 'downstream'],
  ]) {
    const labels = `direction="${direction}",listener="${listen}",proxy="echo",upstream="${upstream()}"`;
    expect(told).toContain(`toxiproxy_proxy_${count}_bytes_total{${labels}} 5\n`);
  }
  expect(told).toMatch(/^process_resident_memory_bytes [1-9]\d+$/m);
});

describe('what makes no sense is refused', () => {
  const toxic = (attributes: string, type = 'latency'): string => `{"type": "${type}", "attributes": ${attributes}}`;

  test.each([
    ['/proxies/echo/toxics', toxic('{"latency": -1}'), 400, 'attribute latency of a latency'],
    ['/proxies/echo/toxics', toxic('{"rate": -5}', 'bandwidth'), 400, 'attribute rate of a bandwidth'],
    ['/proxies/echo/toxics', toxic('{"latency": 1e999}'), 400, 'not Infinity'],
    ['/proxies/echo/toxics', toxic('{"latency": "NaN"}'), 400, 'not NaN'],
    ['/proxies/echo/toxics', '{"type": "latency", "toxicity": 2}', 400, 'toxicity must be a number from 0 to 1'],
    ['/proxies/echo/toxics', '{"type": "melt"}', 400, 'invalid toxic type: melt'],
    ['/proxies/echo/toxics', '{"type": "noop", "stream": "sideways"}', 400, 'stream was invalid'],
    ['/proxies/echo/toxics', '{', 400, 'bad request body'],
    ['/proxies/nobody/toxics', '{"type": "noop"}', 404, 'proxy not found'],
    ['/proxies/echo/toxics/none', '{}', 404, 'toxic not found'],
    ['/proxies', '{"upstream": "127.0.0.1:1"}', 400, 'missing required field: name'],
    ['/proxies', '{"name": "p"}', 400, 'missing required field: upstream'],
    ['/proxies', '{"name": "p", "upstream": "nowhere"}', 400, 'upstream has to be HOST:PORT'],
    ['/proxies', '{"name": "p", "upstream": "127.0.0.1:1", "listen": "0.0.0.0:0"}', 400, '--host ADDRESS'],
    ['/proxies', '{"name": "echo", "upstream": "127.0.0.1:1"}', 409, 'proxy already exists'],
    ['/nothing', '{}', 404, 'there is no /nothing'],
  ])('POST %s %s: %i', async (path, body, status, error) => {
    await created();
    const response = await call('POST', path, body);

    expect(response.status).toBe(status);
    expect(response.headers.get('content-type')).toContain('text/plain');
    expect(await response.json()).toEqual({ error: expect.stringContaining(error), status });
  });

  test('a browser', async () => {
    const response = await fetch(`${base()}/version`, { headers: { 'user-agent': 'Mozilla/5.0' } });
    expect(response.status).toBe(403);
  });
});
