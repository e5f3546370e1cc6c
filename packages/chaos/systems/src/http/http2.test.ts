import { once } from 'node:events';
import { createServer as createHttp2Server } from 'node:http2';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { HttpObserver } from './observe.ts';

test.each([
  ['speaks only HTTP/2', 'it speaks gRPC', () => createHttp2Server()],
  ['closes every connection', 'the usual hint', () => createServer((socket) => socket.destroy())],
])('an entry that %s gets "%s"', async (_, hint, create) => {
  const server = create().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const observer = new HttpObserver({ hint: 'the usual hint', called: () => [] });
  const { cause } = await observer.observe(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, 10_000, 'n1');

  expect(cause).toContain(`(${hint}`);
});
