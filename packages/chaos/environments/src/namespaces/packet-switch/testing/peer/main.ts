import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PeerOrder, PeerReply } from './orders.ts';

// A program in the namespace of a node: a TCP server that says back all that it hears, and a client that measures others.

const [address = ''] = process.argv.slice(2);

/** Bytes that all differ by place: the length divides nothing that TCP cuts at. */
const pattern = Buffer.from(
  Array.from({ length: 65_521 }, (_, place) => (Math.imul(place, 0x9e37_79b1) >>> 24) & 0xff),
);

function expected(from: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  for (let done = 0; done < length;) {
    const start = (from + done) % pattern.length;
    done += pattern.copy(bytes, done, start);
  }
  return bytes;
}

async function dial(order: PeerOrder): Promise<Socket> {
  const socket = connect({ host: order.host, port: order.port, noDelay: true });
  if (order.withinMs !== undefined) {
    const late = setTimeout(() => socket.destroy(new Error('late')), order.withinMs);
    socket.once('connect', () => clearTimeout(late));
  }
  await once(socket, 'connect');
  return socket;
}

async function roundTrips(order: Extract<PeerOrder, { order: 'round-trips' }>): Promise<readonly number[]> {
  const socket = await dial(order);
  const tookMs: number[] = [];
  for (let count = 0; count < order.count; count += 1) {
    const startMs = performance.now();
    const answered = once(socket, 'data');
    socket.write('.');
    await answered;
    tookMs.push(performance.now() - startMs);
    await sleep(order.everyMs);
  }
  socket.destroy();
  return tookMs;
}

/** Sends bytes and has them said back, both ways at once; stops at the first that is another than was sent. */
async function exchange(order: Extract<PeerOrder, { order: 'exchange' }>): Promise<{ same: number; other: number }> {
  const socket = await dial(order);
  const saying = (async () => {
    for (let sent = 0; sent < order.bytes;) {
      const chunk = expected(sent, Math.min(16_384, order.bytes - sent));
      sent += chunk.length;
      if (!socket.write(chunk)) {
        await once(socket, 'drain');
      }
    }
    socket.end();
  })();
  let same = 0;
  for await (const bytes of socket) {
    const heard = bytes as Buffer;
    if (!heard.equals(expected(same, heard.length))) {
      return { same, other: heard.length };
    }
    same += heard.length;
  }
  await saying;
  return { same, other: 0 };
}

async function obey(order: PeerOrder): Promise<PeerReply> {
  try {
    if (order.order === 'round-trips') {
      return { tookMs: await roundTrips(order) };
    }
    if (order.order === 'exchange') {
      return await exchange(order);
    }
    (await dial(order)).destroy();
    return { tookMs: [] };
  } catch (error) {
    return { failed: (error as Error).message };
  }
}

const server = createServer({ noDelay: true }, (socket) => {
  socket.on('error', () => undefined);
  socket.pipe(socket);
});
server.listen(0, address);
await once(server, 'listening');
process.stdout.write(`${JSON.stringify({ port: (server.address() as AddressInfo).port })}\n`);

for await (const line of createInterface({ input: process.stdin })) {
  process.stdout.write(`${JSON.stringify(await obey(JSON.parse(line) as PeerOrder))}\n`);
}
process.exit(0);
