import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { Outreach } from './outreach.ts';

const NATS = 4222;

async function connectAndClose(): Promise<void> {
  const socket = connect(NATS, '127.0.0.1').resume();
  await once(socket.end(), 'close');
}

test('a short connection to the port of a broker shows afterwards, unless it is older than the run', async () => {
  const server = createServer((socket) => socket.resume());
  await once(server.listen(NATS, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  await connectAndClose();
  const outreach = new Outreach();

  await outreach.scanClosed();
  expect([...outreach.unseen.keys()]).not.toContain(`localhost:${NATS}`);

  await connectAndClose();
  await outreach.scanClosed();
  expect([...outreach.unseen.keys()]).toContain(`localhost:${NATS}`);
});
