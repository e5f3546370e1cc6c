import { onLoad } from '../hooks/commonjs.ts';
import { onImport } from '../hooks/esm.ts';
import type { Library } from '../hooks/library.ts';
import type { Around, Internal } from '../hooks/wrap.ts';
import { state } from '../pause/state.ts';
import { reportMock } from './registry.ts';

/** Cases would use up a rate limit in memory, for themselves and for the test. So each of their requests counts as the first. */
const uncounted =
  (firstHit: (args: Internal[]) => unknown): Around =>
  (count, args) => {
    if (!state.isPaused) return count(...args);
    reportMock('the rate limit', 'limit');
    return firstHit(args);
  };

const firstOfExpress = uncounted(async () => ({ totalHits: 1, resetTime: new Date() }));
const firstOfFastify = uncounted(([, done]) => done(null, { current: 1, ttl: 0 }));
const firstOfNest = uncounted(async () => true);
const skipped = uncounted(async () => undefined);

function hookExpressStore({ wrap }: Library, store: Internal): void {
  // Early versions do not export the store.
  if (store === undefined) return;
  wrap(store.prototype, 'increment', firstOfExpress);
  wrap(store.prototype, 'decrement', skipped);
}

export function hookRateLimits(): void {
  onLoad(/^express-rate-limit\/dist\/index\.cjs$/, (module, library) =>
    hookExpressStore(library, module.exports.MemoryStore),
  );
  onImport(
    { url: /\/express-rate-limit\/dist\/index\.mjs/, find: /^export \{/m, put: 'HOOK(MemoryStore); export {' },
    hookExpressStore,
  );
  onLoad(/^@fastify\/rate-limit\/store\/LocalStore\.js$/, (module, { wrap }) =>
    wrap(module.exports.prototype, 'incr', firstOfFastify),
  );
  onLoad(/^@nestjs\/throttler\/dist\/throttler\.guard\.js$/, (module, { wrap }) =>
    wrap(module.exports.ThrottlerGuard?.prototype, 'canActivate', firstOfNest),
  );
}
