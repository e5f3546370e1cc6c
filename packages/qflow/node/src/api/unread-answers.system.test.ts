import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { dropUnreadAnswers } from './unread-answers.ts';

/** The slow one begins with nothing for longer than clients have to read. */
let beginsAfterMs = 0;
/** More than the system keeps for a client that does not read. */
const answer = Buffer.alloc(64 * 1024 * 1024);
let server: Server;
let client: Socket;

beforeEach(async () => {
  server = createServer((_request, response) => void setTimeout(() => response.end(answer), beginsAfterMs));
  dropUnreadAnswers(server, 100);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  client.on('error', () => {});
});
afterEach(() => {
  client.destroy();
  server.close();
});

const connections = () => new Promise<number>((resolve) => server.getConnections((_error, count) => resolve(count)));

test('a client that does not read its answer is given up', async () => {
  client.pause();
  client.write('GET / HTTP/1.1\r\nhost: localhost\r\n\r\n');
  await expect.poll(connections).toBe(1);
  await expect.poll(connections, { timeout: 20_000 }).toBe(0);
});

test('a client that has to wait, and then reads slowly, gets all of it', async () => {
  beginsAfterMs = 250;
  let read = 0;
  client.on('data', (bytes) => {
    read += bytes.length;
    if (read < 8 * 1024 * 1024) {
      client.pause();
      setTimeout(() => client.resume(), 1);
    }
  });
  client.write('GET / HTTP/1.1\r\nhost: localhost\r\n\r\n');
  await expect.poll(() => read, { timeout: 30_000 }).toBeGreaterThanOrEqual(answer.length);
});
