import { Agent, type RequestOptions, request } from 'node:http';

// Clients that cost little: they sign nothing, check no proof, and ask one node once.

const registers = 20;

/** A cluster that is asked to write. */
export interface Writable {
  readonly urls: readonly string[];
  readonly method: 'PUT' | 'POST';
  write(key: string, value: string): { readonly path: string; readonly body: object };
}

export const qflow = (urls: readonly string[], valueBytes = 0): Writable => ({
  urls,
  method: 'PUT',
  write: (key, value) => ({ path: `/api/v1/registers/${key}`, body: { value: value.padEnd(valueBytes, '.') } }),
});

export interface Window {
  readonly perSecond: number;
  readonly latenciesMs: readonly number[];
  readonly failed: number;
}

let sequence = 0;

/** Closed loop: each client waits for its answer before it asks again. */
export async function window(system: Writable, clients: number, lastsMs: number): Promise<Window> {
  const agent = new Agent({ keepAlive: true, maxSockets: Number.POSITIVE_INFINITY });
  const latenciesMs: number[] = [];
  let failed = 0;
  const startMs = performance.now();
  const client = async (number: number): Promise<void> => {
    while (performance.now() - startMs < lastsMs) {
      const askedMs = performance.now();
      if ((await statusOfWrite(system, number, { agent })) === 200) {
        latenciesMs.push(performance.now() - askedMs);
      } else {
        failed += 1;
      }
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, number) => client(number)));
  const tookMs = performance.now() - startMs;
  agent.destroy();
  return { perSecond: (1_000 * latenciesMs.length) / tookMs, latenciesMs, failed };
}

/** The status of the answer; null where none came. */
export function statusOfWrite(
  { urls, method, write }: Writable,
  client: number,
  options: RequestOptions,
): Promise<number | null> {
  sequence += 1;
  const { path, body } = write(`r${sequence % registers}`, `v${sequence}`);
  const text = JSON.stringify(body);
  const headers = { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) };
  return new Promise((resolve) => {
    const asked = request(`${urls[client % urls.length]}${path}`, { ...options, method, headers }, (answer) => {
      answer.resume().once('close', () => resolve(answer.complete ? answer.statusCode! : null));
    });
    asked.once('timeout', () => asked.destroy());
    asked.once('error', () => resolve(null));
    asked.end(text);
  });
}
