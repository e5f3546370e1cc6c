import { matchedRoutes, routeFrom } from '../frameworks/routes.ts';
import { onLoad } from '../hooks/commonjs.ts';
import type { Internal } from '../hooks/wrap.ts';
import { admit } from '../pause/gate.ts';
import { isInApplication } from '../pause/state.ts';

export function hookHapi(): void {
  onLoad(/^@hapi\/shot\/lib\/index\.js$/, (module, { wrap, need }) =>
    wrap(module.exports, 'inject', (inject, [handle, options]) => {
      if (isInApplication()) return inject(handle, options);
      return inject((request: Internal, response: Internal) => {
        const body = need(request._shot, '_shot').payload ?? '';
        admit({ application: { handle }, request, response, body }, () => handle(request, response));
      }, options);
    }),
  );
  onLoad(/^@hapi\/hapi\/lib\/request\.js$/, (module, { wrap }) =>
    wrap(module.exports.prototype, '_lookup', (lookup, args, request) => {
      matchedRoutes.set(request.raw.req, () => routeFrom(request.route.path.replace(/{/g, ':'), request.params ?? {}));
      return lookup(...args);
    }),
  );
}
