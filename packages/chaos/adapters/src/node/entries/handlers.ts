import type { IncomingMessage } from 'node:http';
import { unescape as decode } from 'node:querystring';
import { types } from 'node:util';
import type { Route } from '../../messages.ts';
import { clearTimeout, setTimeout } from '../hooks/originals.ts';
import type { Internal } from '../hooks/wrap.ts';
import { projectPath } from '../tool/settings.ts';
import { type Called, callPlainly } from './call-site.ts';
import { reported } from './errors.ts';
import { NO_ENTRY, type Offer, type Outcome, offer } from './offer.ts';

/** A body that takes longer to end is a stream. */
const STREAM_MS = 1000;
const FAILS: Outcome = { status: 500 };

const isTagged = (value: Internal, tag: string): boolean =>
  typeof value === 'object' && value !== null && !types.isProxy(value) && value[Symbol.toStringTag] === tag;

export const isRequest = (value: unknown): value is Request => isTagged(value, 'Request');

/** Offers a call of any function that gets a `Request`. It is an entry if it gives a `Response`. */
export function callHandler(called: Called): unknown {
  const { callee, args, site, place } = called;
  const [request, ...rest] = args as [Request, ...Internal[]];
  if (!site.isAwaited && !types.isAsyncFunction(callee)) return callPlainly(called);
  const handle = (own: Request) => callPlainly({ ...called, args: [own, ...rest] });
  // Next.js hands the parameters of a route over as a promise.
  return Promise.resolve(rest[0]?.params).then((params) => {
    const route = routeOfHandler(new URL(request.url).pathname, place?.file, params);
    return offerRequest(request, handle, () => route, { kind: 'handler', name: callee.name });
  });
}

/** @param call absent for an application, which serves any request */
export async function offerRequest(
  request: Request,
  handle: (request: Request) => unknown,
  routeOf: (request: Request) => Route | undefined,
  call?: Offer['call'],
): Promise<unknown> {
  const { origin, host, pathname, search } = new URL(request.url);

  async function repeat({ method = 'GET', url, headers }: IncomingMessage, body: Buffer): Promise<Outcome> {
    const init = { method, headers: headers as Record<string, string>, ...(body.length > 0 && { body }) };
    // A framework may have a class of its own, as Next.js does.
    const own: Request = new (request.constructor as Internal)(origin + url, init);
    try {
      const response = (await handle(own)) as Response;
      const bytes = new Uint8Array(await response.arrayBuffer());
      return { status: response.status, headers: [...response.headers], body: bytes, route: routeOf(own) };
    } catch (error) {
      return reported(error, FAILS);
    }
  }

  return offer({
    call,
    method: request.method,
    url: pathname + search,
    headers: { host, ...Object.fromEntries(request.headers) },
    body: await bytesOf(request),
    route: routeOf(request),
    mayWait: true,
    proceed: async () => handle(request),
    async outcomeOf(response: Response) {
      if (!isTagged(response, 'Response')) return NO_ENTRY;
      const body = response.headers.get('content-type')?.includes('json') ? await bytesOf(response) : undefined;
      return { status: response.status, body: String(body ?? '') };
    },
    outcomeOfError: () => FAILS,
    prepare: () => repeat,
  });
}

/** Leaves the body unread. Undefined for a stream. */
function bytesOf(message: Request | Response): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    if (message.bodyUsed) return resolve(undefined);
    const timer = setTimeout(() => resolve(undefined), STREAM_MS);
    message
      .clone()
      .arrayBuffer()
      .then(
        (bytes) => resolve(Buffer.from(bytes)),
        () => resolve(undefined),
      )
      .finally(() => clearTimeout(timer));
  });
}

/** A test may give its request any path. So the file of a handler names it, where a framework routes by files. */
function routeOfHandler(path: string, file: string | undefined, given: unknown): Route | undefined {
  const params = Object.fromEntries(Object.entries(given ?? {}).map(([name, value]) => [name, String(value)]));
  const [, folders] = /(?:^|\/)(?:app|routes)((?:\/.+)?)\/(?:route|\+server)\.\w+$/.exec(projectPath(file ?? '')) ?? [];
  if (folders !== undefined) {
    const template = folders.replace(/\/\([^/]*\)/g, '').replace(/\[+(?:\.{3})?(\w+)\]+/g, '{$1}');
    return { template: template || '/', params };
  }
  if (path === '/' && file !== undefined) return { template: projectPath(file), params };
  const nameOf = (segment: string) => Object.keys(params).find((name) => params[name] === decode(segment));
  const template = path.replace(/[^/]+/g, (segment) => (nameOf(segment) ? `{${nameOf(segment)}}` : segment));
  return template === path ? undefined : { template, params };
}
