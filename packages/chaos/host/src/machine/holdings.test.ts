import { closeSync, openSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { identityOf } from '../processes/identity.ts';
import { holdingsNow } from './holdings.ts';

const held = (endpoint: string | null = null) => holdingsNow()(identityOf(process.pid)!, endpoint)!;

test('counts what a process has open, its threads and its memory', () => {
  const before = held();
  const file = openSync('/dev/null', 'r');
  const after = held();
  closeSync(file);

  expect(after.descriptors).toBe((before.descriptors ?? 0) + 1);
  expect(before.threads).toBeGreaterThan(0);
  expect(before.residentMegabytes).toBeGreaterThan(10);
});

test('leaves out the connections on the port of the API', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  const accepted = new Promise<{ destroy(): void }>((resolve) => server.once('connection', resolve));
  const client = connect(port, '127.0.0.1');
  const socket = await accepted;

  // The listener and the accepted end are on the port; the client's end is not.
  expect((held().descriptors ?? 0) - (held(`http://127.0.0.1:${port}`).descriptors ?? 0)).toBe(2);
  client.destroy();
  socket.destroy();
  server.close();
});

test('says nothing of a process that is gone', () => {
  expect(holdingsNow()({ ...identityOf(process.pid)!, startTime: '1' }, null)).toBeNull();
});
