import { randomUUID } from 'node:crypto';
import { HEADERS } from '@qflow/adapters';
import type { HttpRequest, HttpResponse } from '../../instruments/http/message.ts';
import type { Exchange } from '../../plan/model/exchange.ts';
import type { Invocation } from '../../plan/model/invocation.ts';

/** Of one message in a row. Dramatiq gives up after 21, and some messages never do. */
const MOST_DELIVERIES = 25;

/** Gives a task the id of its message. Any other request stays as it is. */
export const asMessage = <Request extends HttpRequest & Partial<Invocation>>(
  request: Request,
  id: string = randomUUID(),
): Request =>
  request.kind === 'task' ? { ...request, headers: { [HEADERS.message]: id, ...request.headers } } : request;

/**
 * A task may put its work off by enqueuing itself, as at a lock. One that does so in its plain run only plans its next round.
 * @param changes those of that run
 */
export function withRetryJob<Request extends HttpRequest & Partial<Invocation>>(
  request: Request,
  changes: Exchange['changes'],
): Request {
  const { kind, name = '', headers } = request;
  if (kind !== 'task' || changes.some(({ table }) => table === `job ${name}`)) return request;
  return { ...request, headers: { ...headers, [HEADERS.retryJob]: encodeURIComponent(name) } };
}

export const comesAgain = (response: HttpResponse | undefined): boolean =>
  response?.headers[HEADERS.comesAgain] !== undefined;

/** Delivers a message as often as its queue would, without the waits between. */
export async function untilSettled<End extends { response: HttpResponse | undefined }>(
  deliver: () => Promise<End>,
  most = MOST_DELIVERIES,
) {
  for (let deliveries = 1; ; deliveries++) {
    const end = await deliver();
    if (deliveries === most || !comesAgain(end.response)) return { end, deliveries };
  }
}
