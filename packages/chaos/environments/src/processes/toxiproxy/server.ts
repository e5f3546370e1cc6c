import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Address } from '../../deployment/links/link.ts';
import { resolved } from './address.ts';
import { ApiError, asApiError } from './api-error.ts';
import type { MetricsWanted } from './metrics.ts';
import { Proxies } from './proxies.ts';
import { type Answer, dispatch, routesOf } from './routes.ts';

const bodyBytesAtMost = 16 * 1024 * 1024;
/** Whoever has not said all by then is not waited for. */
const requestWithinMs = 15_000;
/** Clients keep connections between tests, and some fail on one that has just been closed. */
const idleAtMostMs = 60_000;

export interface ProxyServer {
  readonly address: Address;
  /** Breaks every connection, stops every proxy and the API. Idempotent. */
  close(): Promise<void>;
}

export interface ProxyServerOptions {
  /** Default 8474, as Toxiproxy's; 0 lets the system choose. */
  readonly port?: number;
  /** Decides which connections a toxicity hits. */
  readonly seed?: number;
  /**
   * Where the API listens, and each proxy that names no host. Given, proxies may listen at any address; otherwise all stays
   * on the loopback interface.
   */
  readonly host?: string;
  /** Proxies to begin with, as `POST /populate` takes them. */
  readonly proxies?: unknown;
  /** What `GET /metrics` tells. Without any there is no such path. */
  readonly metrics?: MetricsWanted;
}

/**
 * Toxiproxy's HTTP API over our own proxies.
 * @throws ApiError for `proxies` that cannot be, and the system's error when the API cannot listen
 */
export async function openProxyServer(options: ProxyServerOptions = {}): Promise<ProxyServer> {
  const { port = 8474, seed = 1, host, metrics = {} } = options;
  const own = await resolved(host ?? '127.0.0.1');
  const proxies = new Proxies({ host: own, beyondLoopback: host !== undefined }, seed);
  const routes = { ...routesOf(proxies) };
  if (metrics.proxies || metrics.runtime) {
    // Only a server with metrics loads the library.
    const { scraperOf } = await import('./metrics.ts');
    const scrape = scraperOf(metrics, () => proxies.all);
    routes['/metrics'] = { GET: async () => ({ status: 200, body: await scrape() }) };
  }

  async function answer(request: IncomingMessage): Promise<Answer> {
    try {
      // A page in a browser must not command proxies by a request that needs no preflight.
      if (request.headers['user-agent']?.startsWith('Mozilla/') === true) {
        throw new ApiError(403, 'User agent not allowed');
      }
      const { pathname } = new URL(request.url ?? '/', 'http://localhost');
      return await dispatch(routes, request.method ?? 'GET', pathname, await bodyOf(request));
    } catch (error) {
      const { status, message } = asApiError(error);
      return { status, body: { error: message, status } };
    }
  }

  const server = createServer(
    { requestTimeout: requestWithinMs, keepAliveTimeout: idleAtMostMs },
    async (request, response) => send(response, await answer(request)),
  );
  server.listen(port, own);
  await once(server, 'listening');
  let closed: Promise<void> | null = null;
  const close = (): Promise<void> => {
    closed ??= (async () => {
      const over = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await Promise.all([over, proxies.close()]);
    })();
    return closed;
  };
  if (options.proxies !== undefined) {
    const { error } = await proxies.populate(options.proxies);
    if (error !== null) {
      await close();
      throw error;
    }
  }
  const { address, port: listening } = server.address() as AddressInfo;
  return { address: { host: address, port: listening }, close };
}

function send(response: ServerResponse, { status, body }: Answer): void {
  const isText = typeof body === 'string';
  // Errors of `populate` alone are called JSON: they tell of proxies, too.
  const isJson = !isText && (status < 400 || Object.hasOwn(body as object, 'proxies'));
  response.writeHead(status, {
    ...(body === undefined ? {} : { 'content-type': isJson ? 'application/json' : 'text/plain; charset=utf-8' }),
    'x-toxiproxy-request-id': randomUUID(),
  });
  response.end(isText || body === undefined ? body : `${JSON.stringify(body)}\n`);
}

/** Undefined where there is none. */
async function bodyOf(request: IncomingMessage): Promise<unknown> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    bytes += part.length;
    if (bytes > bodyBytesAtMost) {
      throw new ApiError(400, `bad request body: more than ${bodyBytesAtMost} bytes`);
    }
    parts.push(part);
  }
  try {
    return bytes === 0 ? undefined : JSON.parse(Buffer.concat(parts).toString('utf8'));
  } catch (error) {
    throw new ApiError(400, `bad request body: ${(error as Error).message}`);
  }
}
