import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { pipeline, Readable } from 'node:stream';
import { Misuse } from '@qflow/core';
import * as z from 'zod';
import { contentSecurityPolicy } from '../page/shell.ts';
import { Refusal } from '../serve/refusal.ts';
import type { Service } from '../serve/service.ts';
import { controlRoutes } from './control-routes.ts';
import { eventsRoute } from './events-route.ts';
import { type Access, actorOf, checkHostAndOrigin, checkToken } from './guard.ts';
import { readJson, readQuery, validated } from './input.ts';
import { metricsRoute } from './metrics.ts';
import { openApiRoute } from './openapi.ts';
import { pageRoutes } from './page-routes.ts';
import type { Route } from './route.ts';
import { runRoutes } from './run-routes.ts';

const MAX_CONNECTIONS = 512;
const REQUEST_TIMEOUT_MS = 10_000;

const commonHeaders = {
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
  'content-security-policy': contentSecurityPolicy,
};
const noBody = z.strictObject({});

/** The API and the page of a service. The caller makes it listen. */
export function httpServer(service: Service, access: Access): Server {
  const api = [...runRoutes(service), ...controlRoutes(service), eventsRoute(service), metricsRoute(service)];
  const routes = [...api, openApiRoute(api), ...pageRoutes(service)];
  const timeouts = { headersTimeout: REQUEST_TIMEOUT_MS, requestTimeout: REQUEST_TIMEOUT_MS };

  const server = createServer({ ...timeouts, connectionsCheckingInterval: 2_000 }, (request, response) => {
    for (const [name, value] of Object.entries(commonHeaders)) response.setHeader(name, value);
    respond(routes, access, request, response).catch((thrown: Error) => {
      const { status, message, headers } =
        thrown instanceof Refusal ? thrown : new Refusal(thrown instanceof Misuse ? 400 : 500, thrown.message);
      if (status === 500) service.host.warn(`a request failed: ${thrown.stack}`);
      if (response.headersSent) return void response.destroy();
      response.writeHead(status, { ...headers, 'content-type': 'application/json' });
      response.end(`${JSON.stringify({ error: message })}\n`);
    });
  });
  server.maxConnections = MAX_CONNECTIONS;
  return server;
}

async function respond(
  routes: readonly Route[],
  access: Access,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const [path = '', search = ''] = (request.url ?? '').split('?');
  checkHostAndOrigin(request, access);
  // A browser sends no token with an address. The page at / is the same on every server, and holds no data.
  if (path !== '/') checkToken(request, access);
  const { route, parameter } = match(routes, request.method === 'HEAD' ? 'GET' : request.method, path);
  const query = route.query && validated(route.query, readQuery(search), 'query');
  const body = route.method === 'POST' ? validated(route.body ?? noBody, await readJson(request), 'body') : undefined;

  const content = await route.handle({ parameter, query, body, by: actorOf(request), request, response });
  if (content === undefined) return;
  // Chaos Toolkit parses a body only if its type has no parameter.
  response.writeHead(route.status ?? 200, {
    'content-type': route.json || route.text === undefined ? 'application/json' : `${route.text}; charset=utf-8`,
  });
  if (content instanceof Readable) pipeline(content, response, () => undefined);
  else response.end(typeof content === 'string' ? content : `${JSON.stringify(content)}\n`);
}

/** @throws Refusal */
function match(routes: readonly Route[], method: string | undefined, path: string) {
  const given = path.split('/');
  const atPath = routes.flatMap((route) => {
    const parts = route.path.split('/');
    const open = parts.findIndex((part) => part.startsWith('{'));
    const fits = parts.length === given.length && parts.every((part, at) => at === open || part === given[at]);
    return fits ? [{ route, parameter: given[open] ?? '' }] : [];
  });
  const found = atPath.find(({ route }) => route.method === method);
  if (found !== undefined) return found;
  if (atPath.length === 0) throw new Refusal(404, 'there is no such path; see /openapi.json');
  const allow = atPath.map(({ route }) => route.method).join(', ');
  throw new Refusal(405, `this path takes ${allow}`, { allow });
}
