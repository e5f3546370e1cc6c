import { onLoad } from '../hooks/commonjs.ts';
import { onAssignment } from '../hooks/wrap.ts';
import { matchedRoutes, routeFrom } from './routes.ts';

export function hookKoa(): void {
  onLoad(/^koa\/lib\/application\.js$/, (module, { wrap }) =>
    wrap(module.exports.prototype, 'createContext', (create, args) => {
      const context = create(...args);
      // koa-mount takes its prefix off the path, and puts it back after the handler.
      let prefix = '';
      onAssignment(context, '_matchedRoute', () => {
        const whole = context.originalUrl.replace(/\/?(\?.*)?$/, '');
        const rest = context.path.replace(/\/$/, '');
        prefix = whole.endsWith(rest) ? whole.slice(0, whole.length - rest.length) : '';
      });
      matchedRoutes.set(args[0], () => {
        const route = routeFrom(context._matchedRoute, context.params);
        if (route === undefined || prefix === '') return route;
        return { ...route, template: (prefix + route.template).replace(/\/$/, '') };
      });
      return context;
    }),
  );
}
