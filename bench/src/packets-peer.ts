import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

// One end of a measured connection, as a process in a network namespace of its own: `serve HOST` says back what is small and
// counts what is large, `round-trips HOST PORT COUNT` and `pour HOST PORT MS` measure, and `timers HOST PORT COUNT` tells how long
// timers of 10 ms take on this machine. Each prints one line of JSON.

/** A connection whose first byte is this one is counted and not answered. */
const sink = 1;

const [action = '', host = '', port = '', amount = ''] = process.argv.slice(2);

function say(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value)}\n`);
}

async function serve(): Promise<void> {
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on('error', () => undefined);
    let isSink: boolean | null = null;
    let taken = 0;
    socket.on('data', (bytes: Buffer) => {
      isSink ??= bytes[0] === sink;
      taken += bytes.length;
      if (!isSink) {
        socket.write(bytes);
      }
    });
    socket.on('end', () => socket.end(String(taken)));
  });
  server.listen(0, host);
  await once(server, 'listening');
  say((server.address() as AddressInfo).port);
}

async function roundTrips(): Promise<void> {
  const socket = connect({ host, port: Number(port), noDelay: true });
  await once(socket, 'connect');
  const tookMs: number[] = [];
  const message = Buffer.alloc(64);
  // The first ones are compiled on the way.
  for (let count = -50; count < Number(amount); count += 1) {
    const startMs = performance.now();
    const answered = once(socket, 'data');
    socket.write(message);
    await answered;
    if (count >= 0) {
      tookMs.push(performance.now() - startMs);
    }
  }
  socket.destroy();
  say(tookMs);
}

async function pour(): Promise<void> {
  const socket = connect({ host, port: Number(port), noDelay: true });
  await once(socket, 'connect');
  const chunk = Buffer.alloc(64 * 1024, sink);
  const startMs = performance.now();
  while (performance.now() - startMs < Number(amount)) {
    if (!socket.write(chunk)) {
      await once(socket, 'drain');
    }
  }
  const answer = once(socket.setEncoding('utf8'), 'data');
  socket.end();
  const bytes = Number((await answer)[0]);
  say({ bytes, tookMs: performance.now() - startMs });
}

async function timers(): Promise<void> {
  const tookMs: number[] = [];
  for (let count = 0; count < Number(amount); count += 1) {
    const startMs = performance.now();
    await sleep(10);
    tookMs.push(performance.now() - startMs);
  }
  say(tookMs);
}

await { serve, 'round-trips': roundTrips, pour, timers }[action]!();
