import type { IncomingMessage, ServerResponse } from 'node:http';
import { MOST_RESPONSE_BYTES } from '../../contract.ts';
import { matchedRoutes } from '../frameworks/routes.ts';
import { wrap } from '../hooks/wrap.ts';
import { tell } from '../tool/channel.ts';

/** Tells the outcome of a test's own request, before the test can act on it. */
export function reportResponse(request: IncomingMessage, response: ServerResponse, context: number): void {
  const chunks: Buffer[] = [];
  let bytes = 0;
  let isTold = false;

  function keep(chunk: unknown): void {
    if (bytes > MOST_RESPONSE_BYTES || (typeof chunk !== 'string' && !ArrayBuffer.isView(chunk))) return;
    chunks.push(Buffer.from(chunk as string));
    bytes += chunks.at(-1)!.length;
  }

  function report(status: number): void {
    if (isTold) return;
    isTold = true;
    // The headers that `writeHead` takes cannot be read back, so the body tells its own type.
    const text = bytes > MOST_RESPONSE_BYTES ? '' : String(Buffer.concat(chunks));
    const json = /^\s*([[{"]|false)/.test(text) ? text : undefined;
    tell('response', { context, status, json, route: matchedRoutes.get(request)?.() });
  }

  wrap(response, 'write', (write, args) => {
    keep(args[0]);
    return write(...args);
  });
  wrap(response, 'end', (end, args) => {
    keep(args[0]);
    report(response.statusCode);
    return end(...args);
  });
  response.on('close', () => report(response.headersSent ? response.statusCode : 500));
}
