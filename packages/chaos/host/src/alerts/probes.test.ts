import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { commandProbe, webProbe } from './probes.ts';

test('a program says a number', async () => {
  expect(await commandProbe(['/bin/echo', ' 12.5 '])()).toBe(12.5);
});

test.each([
  [['/bin/echo', 'many'], 'it said "many", which is no number'],
  [['/bin/true'], 'it said "", which is no number'],
  [['/bin/false'], 'it ended with exit code 1'],
] as const)('what says no number, or fails, says nothing: %s', async (command, words) => {
  await expect(commandProbe([...command] as [string, ...string[]])()).rejects.toThrow(words);
});

test('a web address says a number, or nothing', async () => {
  const server = createServer((request, response) => response.writeHead(request.url === '/a' ? 200 : 404).end('7\n'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    expect(await webProbe(`${base}/a`)()).toBe(7);
    await expect(webProbe(`${base}/b`)()).rejects.toThrow('answered 404');
  } finally {
    server.closeAllConnections();
    server.close();
  }
  await expect(webProbe(`${base}/token`)()).rejects.toThrow(/^127\.0\.0\.1:\d+ cannot be reached$/);
});
