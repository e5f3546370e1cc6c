import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

/**
 * Below the ports that systems give to outgoing connections (from 32768 on Linux, 49152 elsewhere): there, one could take the
 * port of a node while the node is down.
 */
const range = { from: 20_000, to: 32_000 };
const ATTEMPTS = 50;

/** The first of `count` ports in a row that nobody listens at on this machine. @throws Error when there are none */
export async function freePorts(
  count: number,
  draw: (from: number, to: number) => number = randomInt,
): Promise<number> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const first = draw(range.from, range.to - count);
    const free = await Promise.all(Array.from({ length: count }, (_, place) => isFree(first + place)));
    if (free.every(Boolean)) return first;
  }
  throw new Error(`found no ${count} free ports in a row between ${range.from} and ${range.to}`);
}

export const isFree = (port: number, host = '127.0.0.1'): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host, exclusive: true }, () => server.close(() => resolve(true)));
  });
