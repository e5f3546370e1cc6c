import { channel } from 'node:diagnostics_channel';
import { matchedRoutes, routeFrom } from '../frameworks/routes.ts';
import { libraryNamed } from '../hooks/library.ts';
import type { Internal } from '../hooks/wrap.ts';
import { admit } from '../pause/gate.ts';
import { isInApplication } from '../pause/state.ts';

const instances = channel('fastify.initialization');

export function hookFastify(): void {
  instances.subscribe(({ fastify }: Internal) => {
    const { need } = libraryNamed('fastify', () => fastify.version);
    const application = { handle: need(fastify.routing, 'routing') };

    fastify.addHook('onRequest', (request: Internal, reply: Internal, proceed: () => void) => {
      const { raw, routeOptions, params } = request;
      const route = routeFrom(routeOptions ? routeOptions.url : request.routerPath, params);
      matchedRoutes.set(raw, () => route);
      if (raw._lightMyRequest === undefined || isInApplication()) return proceed();
      admit(
        { application, request: raw, response: reply.raw, body: raw._lightMyRequest.payload ?? '', route },
        proceed,
      );
    });
  });
}
