import type { ServerResponse } from 'node:http';
import * as z from 'zod';
import type { Events, LiveEvent } from '../serve/events.ts';
import { Refusal } from '../serve/refusal.ts';
import type { Service } from '../serve/service.ts';
import { type Route, route } from './route.ts';

/** Streams and waiting requests together. They must leave connections for a request that stops a run. */
export const MAX_LISTENERS = 64;
const MAX_UNSENT_BYTES = 1 << 20;
/** Proxies close a connection that stays silent. */
const KEEP_ALIVE_MS = 15_000;

const eventSchema = z.looseObject({ id: z.int(), at: z.string(), event: z.string(), run: z.string().optional() });

export const eventsRoute = ({ events }: Service): Route =>
  route({
    id: 'getEvents',
    method: 'GET',
    path: '/api/v1/events',
    summary: 'Get the latest events, or a live stream of them with "Accept: text/event-stream"',
    query: z.strictObject({ after: z.int().min(0).optional().describe('Only events after this id.') }),
    headers: { 'Last-Event-ID': 'A stream begins after this id.' },
    json: z.object({ events: z.array(eventSchema) }),
    text: 'text/event-stream',
    refusals: { 429: 'Too many streams are open.' },
    handle({ query: { after }, request: { headers }, response }) {
      if (!headers.accept?.includes('text/event-stream')) return { events: events.after(after ?? 0) };
      if (events.listenerCount >= MAX_LISTENERS) throw new Refusal(429, `${MAX_LISTENERS} streams are open; close one`);
      return stream(events, Number(headers['last-event-id'] ?? after ?? Number.POSITIVE_INFINITY), response);
    },
  });

function stream(events: Events, afterId: number, response: ServerResponse): undefined {
  function write(text: string): void {
    if (response.writableLength > MAX_UNSENT_BYTES) response.destroy();
    else response.write(text);
  }
  const send = (event: LiveEvent) => write(`id: ${event.id}\ndata: ${JSON.stringify(event)}\n\n`);

  response.writeHead(200, { 'content-type': 'text/event-stream', 'x-accel-buffering': 'no' }).flushHeaders();
  write(': connected\n\n');
  events.after(afterId).forEach(send);
  const unsubscribe = events.subscribe(send);
  const keepAlive = setInterval(() => write(':\n\n'), KEEP_ALIVE_MS);
  response.once('close', () => {
    unsubscribe();
    clearInterval(keepAlive);
  });
}
