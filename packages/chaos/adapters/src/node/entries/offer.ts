import type { IncomingMessage, ServerResponse } from 'node:http';
import { types } from 'node:util';
import { MOST_RESPONSE_BYTES } from '../../contract.ts';
import type { Call, Route } from '../../messages.ts';
import { matchedRoutes } from '../frameworks/routes.ts';
import type { Internal } from '../hooks/wrap.ts';
import { type Announcement, admitCall } from '../pause/gate.ts';
import { tell } from '../tool/channel.ts';

/** The end of a call, as a response. */
export interface Outcome {
  readonly status: number;
  readonly headers?: readonly (readonly [string, string])[];
  readonly body?: string | Uint8Array;
  readonly route?: Route | undefined;
}

/** A call that a test makes without a connection. */
export interface Offer extends Announcement {
  /** Makes the test's own call. */
  proceed(): unknown;
  /** Describes the result of the test's call, and leaves its body unread. */
  outcomeOf(result: Internal): Outcome | Promise<Outcome>;
  outcomeOfError(error: Internal): Outcome;
  /** Runs before the test's own call, and only if the test pauses. It gives the function that makes the call of a case. */
  prepare(): (request: IncomingMessage, body: Buffer) => Promise<Outcome>;
}

export const NO_ENTRY: Outcome = { status: 0 };
export const RETURNS: Outcome = { status: 200 };

const JSON_HEADERS = { host: 'localhost', 'content-type': 'application/json' };

/** The request that stands for a call without HTTP. */
export const standingFor = (call: Call, body: string, method = 'POST'): Announcement => ({
  call,
  method,
  url: '/',
  headers: JSON_HEADERS,
  body,
});

/** Makes the call after its cases, and tells its outcome before the test can act on it. */
export function offer(offered: Offer): unknown {
  let repeat: ReturnType<Offer['prepare']> | undefined;
  const application = {
    handle(request: IncomingMessage, response: ServerResponse): void {
      // The reads before a write have no pause of their own.
      repeat ??= offered.prepare();
      void respond(request, response, repeat);
    },
  };
  return admitCall(offered, application, {
    beforePause: () => (repeat = offered.prepare()),
    proceed: offered.proceed,
    proceedAndReport(context, onEnd) {
      function report({ status, body, route }: Outcome): void {
        onEnd();
        const json = typeof body === 'string' && body.length <= MOST_RESPONSE_BYTES && /^\s*[[{]/.test(body);
        tell('response', { context, status, json: json ? body : undefined, route });
      }
      function fail(error: unknown): never {
        report(offered.outcomeOfError(error));
        throw error;
      }
      async function reported(result: unknown): Promise<unknown> {
        report(await offered.outcomeOf(result));
        return result;
      }
      let result: unknown;
      try {
        result = offered.proceed();
      } catch (error) {
        fail(error);
      }
      // A call that returns at once has waited for no store.
      if (!types.isPromise(result)) report(NO_ENTRY);
      return types.isPromise(result) ? result.then(reported, fail) : result;
    },
  });
}

async function respond(request: IncomingMessage, response: ServerResponse, repeat: ReturnType<Offer['prepare']>) {
  try {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk);
    const { status, headers = [], body, route } = await repeat(request, Buffer.concat(chunks));
    if (route) matchedRoutes.set(request, () => route);
    const kept = headers.filter(([name]) => !/^(content-length|transfer-encoding|connection)$/.test(name));
    for (const [name, value] of kept)
      response.setHeader(name, [response.getHeader(name) ?? [], value].flat().map(String));
    response.statusCode = status || 500;
    response.end(body);
  } catch {
    // The tool has given this request up.
    response.destroy();
  }
}
