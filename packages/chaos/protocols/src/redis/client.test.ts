import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { connectToRedis } from './client.ts';

test('reads every kind of reply, sent byte by byte', async () => {
  const response = "+OK\r\n:7\r\n$-1\r\n*2\r\n$4\r\n\r\nab\r\n*0\r\n-READONLY You can't\r\n";
  const server = createServer({ noDelay: true }, async (socket) => {
    await once(socket, 'data');
    for (const byte of response) await setImmediate(socket.write(byte));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const client = await connectToRedis('127.0.0.1', (server.address() as AddressInfo).port);
  onTestFinished(client.close);

  const replies = await client.send(Array(5).fill(['PING']));

  expect(replies).toEqual(['OK', 7, null, ['\r\nab', []], new Error("READONLY You can't")]);
});
