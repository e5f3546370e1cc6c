import type { IncomingMessage } from 'node:http';
import { unescape as decode } from 'node:querystring';
import type { Route } from '../../messages.ts';
import { quietly } from '../../quietly.ts';
import { type Internal, onAssignment } from '../hooks/wrap.ts';
import { matchedRoutes, routeFrom } from './routes.ts';

interface Mount {
  readonly pattern: string;
  readonly params: Readonly<Record<string, string>>;
}

const ROOT: Mount = { pattern: '', params: {} };

/** Express forgets the pattern of a mounted router, so its parameters are found by their values. */
function below(parent: Mount, path: string, params: Mount['params'] = {}): Mount {
  const segments = path.replace(/\/$/, '').split('/');
  for (const [name, value] of Object.entries(params).reverse()) {
    const at = segments.map((segment) => decode(segment)).lastIndexOf(value);
    if (at > 0 && parent.params[name] !== value) segments[at] = `:${name}`;
  }
  return { pattern: parent.pattern + segments.join('/'), params: { ...parent.params, ...params } };
}

const routeAt = (mount: Mount, { path }: Internal, params: object) =>
  typeof path === 'string' ? routeFrom(mount.pattern + path, { ...mount.params, ...params }) : undefined;

function search(layers: Internal[], method: string, path: string, mount: Mount): Route | undefined {
  for (const shared of layers) {
    // A match writes to its layer up to router 2.2, and is returned since.
    const layer = Object.create(shared);
    const match = layer.match(path);
    if (!match) continue;
    const { route, handle, params } = Object.assign(layer, match);
    const found = route
      ? route.methods[method] && routeAt(mount, route, params)
      : handle.stack &&
        search(handle.stack, method, path.slice(layer.path.length) || '/', below(mount, layer.path, params));
    if (found) return found;
  }
  return undefined;
}

/** Also names a request that a middleware refuses before its route. */
export function expressRouteOf(listener: Internal, { method, url }: IncomingMessage): Route | undefined {
  const layers = quietly(() => (listener._router ?? listener.router).stack) ?? [];
  // Express throws at a malformed parameter.
  return quietly(() => search(layers, method!.toLowerCase(), url!.split('?')[0]!, ROOT));
}

/** For an application that is hidden in a function, as a mounted one is. */
export function watchExpressRoute(request: Internal): void {
  const mounts = new Map([['', ROOT]]);
  let base = '';
  let entered: unknown;
  onAssignment(request, 'baseUrl', (next = '') => {
    if (!mounts.has(next)) mounts.set(next, below(mounts.get(base)!, String(next).slice(base.length), request.params));
    base = next;
  });
  onAssignment(request, 'route', (route) => {
    // The parameters are set between the two assignments of a route.
    const found = route && route === entered ? routeAt(mounts.get(base)!, route, request.params) : undefined;
    entered = route;
    matchedRoutes.set(request, () => found);
  });
}
