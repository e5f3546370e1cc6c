import { type IncomingMessage, Server, type ServerResponse } from 'node:http';
import { HEADERS, RESET_PATH } from '../../contract.ts';
import { matchedRoutes } from '../frameworks/routes.ts';
import { wrap } from '../hooks/wrap.ts';
import { beforeRequest } from '../lines/install.ts';
import { settings } from '../tool/settings.ts';
import { type Context, contexts } from './applications.ts';
import { reportError, unanswered } from './errors.ts';
import { serving } from './state.ts';

/** Hands the requests of cases to the application of a paused test. */
export class CaseServer extends Server {
  constructor(context: number, reset: () => Promise<void>) {
    const ofPause = contexts.get(context)!;
    super({ keepAliveTimeout: 0 }, (request, response) => {
      if (takeHeader(request, HEADERS.token) !== settings.tests.token) response.writeHead(403).end();
      else if (request.url === RESET_PATH) void reset().then(() => response.end());
      else serve(contexts.get(Number(takeHeader(request, HEADERS.context))) ?? ofPause, request, response);
    });
  }
}

function takeHeader(request: IncomingMessage, name: string) {
  const { headers, headersDistinct, rawHeaders } = request;
  const value = headers[name];
  delete headers[name];
  delete headersDistinct[name];
  request.rawHeaders = rawHeaders.filter((_, at) => rawHeaders[at - (at % 2)]!.toLowerCase() !== name);
  return value;
}

function serve({ application, connection }: Context, request: IncomingMessage, response: ServerResponse): void {
  for (const [name, value] of Object.entries(connection)) {
    Object.defineProperty(request.socket, name, { value, configurable: true, writable: true });
  }
  const foreseen = application.routeOf?.(request);
  wrap(response, 'writeHead', (writeHead, args) => {
    const route = response.headersSent ? undefined : (foreseen ?? matchedRoutes.get(request)?.());
    if (route) response.setHeader(HEADERS.route, encodeURIComponent(JSON.stringify(route)));
    return writeHead(...args);
  });
  unanswered.add(response.on('close', () => unanswered.delete(response)));

  beforeRequest();
  serving.run({ isOver: true, isOfCase: true }, () => {
    // The events of a body come from the socket, and would lose the request's context.
    const served = serving.getStore()!;
    wrap(request, 'emit', (emit, args) => serving.run(served, emit, ...args));
    try {
      application.handle(request, response);
    } catch (error) {
      reportError(error, 'uncaughtException');
    }
  });
}
