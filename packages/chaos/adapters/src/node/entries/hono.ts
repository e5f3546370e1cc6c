import { unescape as decode } from 'node:querystring';
import type { Route } from '../../messages.ts';
import { matchedRoutes, routeFrom } from '../frameworks/routes.ts';
import { onSource } from '../hooks/esm.ts';
import type { Internal } from '../hooks/wrap.ts';
import { isOfCaseOrRequest } from '../pause/gate.ts';
import { offerRequest } from './handlers.ts';

export function hookHono(): void {
  const url = /\/node_modules\/hono\/dist\/(cjs\/)?hono-base\.js$/;
  onSource({ url, find: /\bthis\.getPath = .*;$/m, put: '$& HOOK(this);' }, ({ wrap }, app) =>
    // `app.request` and the client for tests end here too.
    wrap(app, 'fetch', (fetch, [request, ...rest]) => {
      const { incoming } = rest[0] ?? {};
      if (incoming && !matchedRoutes.has(incoming)) {
        const route = routeIn(app, request);
        if (route) matchedRoutes.set(incoming, () => route);
      }
      if (incoming || isOfCaseOrRequest()) return fetch(request, ...rest);
      return offerRequest(
        request,
        (own) => fetch(own, ...rest),
        (own) => routeIn(app, own),
      );
    }),
  );
}

/** Hono lists middleware and handlers alike. Only a handler has a method of its own. */
function routeIn(app: Internal, request: Request): Route | undefined {
  const [matches, stash] = app.router.match(request.method, app.getPath(request));
  const [[, route] = [], places = {}] =
    matches.find(([[, one]]: Internal) => one.method !== 'ALL' && !one.path.endsWith('*')) ?? [];
  const values = Object.entries<Internal>(places).map(([name, place]) => [name, decode(stash?.[place] ?? place)]);
  return routeFrom(route?.path.replace(/(:\w+)\{(?:[^{}]|\{[^{}]*\})*\}/g, '$1'), Object.fromEntries(values));
}
