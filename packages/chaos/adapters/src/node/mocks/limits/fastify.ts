import { onLoad } from '../../hooks/commonjs.ts';
import { uncounted } from './uncounted.ts';

export function hookFastifyLimit(): void {
  onLoad(/^@fastify\/rate-limit\/store\/LocalStore\.js$/, (module, { wrap }) =>
    wrap(
      module.exports.prototype,
      'incr',
      uncounted(([, done]) => done(null, { current: 1, ttl: 0 })),
    ),
  );
}
