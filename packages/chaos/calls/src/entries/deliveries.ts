import { randomUUID } from 'node:crypto';
import { HEADERS } from '@qflow/adapters';
import type { Invocation } from '../model/invocation.ts';
import type { HttpRequest, HttpResponse } from '../recording/message.ts';

/** Of one message in a row. Dramatiq gives up after 21, and some messages never do. */
const MOST_DELIVERIES = 25;

/** Gives a task the id of its message. Any other request stays as it is. */
export const asMessage = <Request extends HttpRequest & Partial<Invocation>>(
  request: Request,
  id: string = randomUUID(),
): Request =>
  request.kind === 'task' ? { ...request, headers: { [HEADERS.message]: id, ...request.headers } } : request;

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
