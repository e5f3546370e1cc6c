import { ApiError } from './api-error.ts';
import type { Proxies } from './proxies.ts';
import { toxicFrom, updated } from './toxic.ts';

/** The release of Toxiproxy whose HTTP API this is. */
const apiVersion = '2.12.0';

export interface Answer {
  readonly status: number;
  readonly body?: unknown;
}

interface Call {
  readonly proxy: string;
  readonly toxic: string;
  /** Undefined where nothing was sent. */
  readonly body: unknown;
}

type Action = (call: Call) => Answer | Promise<Answer>;
/** By path, where `*` stands for a name, and then by method. */
export type Routes = Readonly<Record<string, Readonly<Record<string, Action>>>>;

const ok = (body: unknown): Answer => ({ status: 200, body });
const done: Answer = { status: 204 };

/** Toxiproxy's HTTP API: https://github.com/Shopify/toxiproxy#http-api */
export function routesOf(proxies: Proxies): Routes {
  const changeProxy: Action = async ({ proxy, body }) => ok((await proxies.change(proxy, body)).toJson());
  const changeToxic: Action = ({ proxy, toxic, body }) => {
    const changed = updated(toxicOf(proxy, toxic), body);
    proxies.get(proxy).setToxic(changed);
    return ok(changed);
  };
  const toxicOf = (proxy: string, toxic: string) => {
    const found = proxies.get(proxy).toxics.get(toxic);
    if (found === undefined) {
      throw new ApiError(404, 'toxic not found');
    }
    return found;
  };

  return {
    '/version': { GET: () => ok({ version: apiVersion }) },
    '/reset': {
      async POST() {
        await proxies.reset();
        return done;
      },
    },
    '/populate': {
      async POST({ body }) {
        const { proxies: made, error } = await proxies.populate(body);
        const told = { proxies: made.map((proxy) => proxy.toJson()) };
        return error === null
          ? { status: 201, body: told }
          : { status: error.status, body: { error: error.message, status: error.status, ...told } };
      },
    },
    '/proxies': {
      GET: () => ok(Object.fromEntries(proxies.byName.map((proxy) => [proxy.name, proxy.toJson()]))),
      POST: async ({ body }) => ({ status: 201, body: (await proxies.create(body)).toJson() }),
    },
    '/proxies/*': {
      GET: ({ proxy }) => ok(proxies.get(proxy).toJson()),
      POST: changeProxy,
      PATCH: changeProxy,
      async DELETE({ proxy }) {
        await proxies.remove(proxy);
        return done;
      },
    },
    '/proxies/*/toxics': {
      GET: ({ proxy }) => ok(proxies.get(proxy).toJson().toxics),
      POST({ proxy: name, body }) {
        const proxy = proxies.get(name);
        const toxic = toxicFrom(body);
        if (proxy.toxics.has(toxic.name)) {
          throw new ApiError(409, 'toxic already exists');
        }
        proxy.setToxic(toxic);
        return ok(toxic);
      },
    },
    '/proxies/*/toxics/*': {
      GET: ({ proxy, toxic }) => ok(toxicOf(proxy, toxic)),
      POST: changeToxic,
      PATCH: changeToxic,
      DELETE({ proxy, toxic }) {
        toxicOf(proxy, toxic);
        proxies.get(proxy).removeToxic(toxic);
        return done;
      },
    },
  };
}

/** @throws ApiError 404 for a path that is none, 405 for one that is not asked in this way */
export function dispatch(routes: Routes, method: string, pathname: string, body: unknown): Answer | Promise<Answer> {
  const parts = pathname.split('/').slice(1);
  const isName = (part: string, place: number): boolean => parts[0] === 'proxies' && place % 2 === 1 && part !== '';
  const path = `/${parts.map((part, place) => (isName(part, place) ? '*' : part)).join('/')}`;
  if (!Object.hasOwn(routes, path)) {
    throw new ApiError(404, `there is no ${pathname}`);
  }
  const action = routes[path]![method];
  if (action === undefined) {
    throw new ApiError(405, `${pathname} takes ${Object.keys(routes[path]!).join(', ')}, not ${method}`);
  }
  return action({ proxy: decoded(parts[1] ?? ''), toxic: decoded(parts[3] ?? ''), body });
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw new ApiError(400, `${part} is no name in a path`);
  }
}
