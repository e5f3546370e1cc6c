// This folder sees each request of a test client. For `request(app).post('/pay')`, the hook on the server reads the body, and offers
// the request to pause/gate.ts, with a function through which cases reach the same application.
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { expressRouteOf, watchExpressRoute } from '../frameworks/express.ts';
import { clearTimeout, nextTick, setTimeout } from '../hooks/originals.ts';
import { type Around, wrap } from '../hooks/wrap.ts';
import { isFromApplication, mayBeFromApplication } from '../network/own-ports.ts';
import type { Application } from '../pause/applications.ts';
import { CaseServer } from '../pause/case-server.ts';
import { admit, MOST_BODY_BYTES } from '../pause/gate.ts';
import { isInApplication, serving } from '../pause/state.ts';

/** A body that stalls for this long may be waiting for the response. */
const STREAM_MS = 1000;

/** A server may pass its request on to another. */
const seen = new WeakSet<object>();

/** Leaves the body unread for the application. */
function peekBody(request: IncomingMessage, done: (body?: Buffer) => void): void {
  const chunks: Buffer[] = [];
  let bytes = 0;
  function finish(body?: Buffer) {
    clearTimeout(timer);
    Reflect.deleteProperty(request, 'push');
    nextTick(done, body);
  }
  const timer = setTimeout(() => finish(), STREAM_MS);
  wrap(request, 'push', (push, [chunk]) => {
    push(chunk);
    timer.refresh();
    bytes += chunk?.length ?? 0;
    if (chunk === null) finish(Buffer.concat(chunks));
    else if (bytes > MOST_BODY_BYTES) finish();
    else chunks.push(chunk);
    return true;
  });
}

const intercept: Around = (emit, args, server) => {
  const [event, request, response] = args;
  if (event !== 'request' || !request?.socket?.parser || seen.has(request)) return emit(...args);
  seen.add(request);
  if (server instanceof CaseServer || isInApplication()) return emit(...args);
  if (isFromApplication(request.socket)) {
    const served = { isOver: false };
    response.on('close', () => (served.isOver = true));
    return serving.run(served, emit, ...args);
  }
  const application: Application = {
    routeOf: (one) => expressRouteOf(server.listeners('request')[0], one),
    handle(...pair) {
      watchExpressRoute(pair[0]);
      emit('request', ...pair);
    },
  };
  watchExpressRoute(request);
  const mayBeStandIn = mayBeFromApplication(request.socket);
  peekBody(request, (body) => admit({ application, request, response, body, mayBeStandIn }, () => emit(...args)));
  return true;
};

/** supertest listens on a port too, so the servers see the requests of all clients. */
export function hookHttp(): void {
  for (const { Server } of [http, https]) wrap(Server.prototype, 'emit', intercept);
}
