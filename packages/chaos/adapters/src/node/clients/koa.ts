import { onLoad } from '../hooks/commonjs.ts';
import { matchedRoutes, routeFrom } from './routes.ts';

export function hookKoa(): void {
  onLoad(/^koa\/lib\/application\.js$/, (module, { wrap }) =>
    wrap(module.exports.prototype, 'createContext', (create, args) => {
      const context = create(...args);
      matchedRoutes.set(args[0], () => routeFrom(context._matchedRoute, context.params));
      return context;
    }),
  );
}
