import type { IncomingMessage, RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Habits, Response } from './habits.ts';

export interface Items {
  get(key: string): string | undefined;
  set(key: string, value: string): unknown;
}

/** An HTTP store that is as sound as its `items`. */
export function store(habits: Habits, items: Items = new Map()): RequestListener {
  let requests = 0;

  function respond({ method, url: path = '', headers }: IncomingMessage, body: string): Response {
    requests += 1;
    if (requests <= habits.warmUpRequests || requests % habits.busyEvery === 0) return habits.busy;
    const url = new URL(path, 'http://store.invalid');
    if (method === 'GET') {
      const key = url.searchParams.get('key') ?? '';
      const value = items.get(key);
      return value === undefined ? habits.absent : [200, habits.envelope(value, key)];
    }
    const { key, value, from } = habits.api.parse(url, body, headers['content-type']);
    if (!key || !value) return [400, 'key and value are required'];
    if (from !== undefined && (from ?? '') !== (items.get(key) ?? '')) return habits.mismatch;
    items.set(key, value);
    return habits.stored;
  }

  return async (request, response) => {
    const [status, body = ''] = await text(request).then(
      (sent) => respond(request, sent),
      (): Response => [400],
    );
    const delayMs = request.method === 'GET' ? habits.readDelayMs : habits.writeDelayMs;
    if (delayMs > 0) await sleep(delayMs);
    const [coding, encode] = habits.coding;
    response.writeHead(status, { 'content-encoding': coding, connection: habits.connection });
    response.end(encode(typeof body === 'string' ? body : JSON.stringify(body)));
  };
}
