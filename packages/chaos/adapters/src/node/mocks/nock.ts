import { dirname, join } from 'node:path';
import { quietly } from '../../quietly.ts';
import { onLoad } from '../hooks/commonjs.ts';
import type { Library } from '../hooks/library.ts';
import type { Internal } from '../hooks/wrap.ts';
import { state } from '../pause/state.ts';
import { presentFile } from '../runners/progress.ts';
import { installedFile } from '../tool/settings.ts';
import { countUse, holders, reportMock, usesOf } from './registry.ts';

/**
 * In a pause an interceptor is used up only for the request that has used it.
 * @param mismatch the result of `match` for an interceptor that does not fit
 */
function hookInterceptor({ wrap }: Library, prototype: Internal, mismatch: unknown): void {
  wrap(prototype, 'markConsumed', (consume, args, interceptor) => {
    if (!state.isPaused) return consume(...args);
    countUse(interceptor);
    reportMock(`${interceptor.basePath} (nock)`);
  });
  wrap(prototype, 'match', (match, args, interceptor) => {
    const isUsedUp = state.isPaused && !interceptor.scope.shouldPersist() && usesOf(interceptor) >= interceptor.counter;
    return isUsedUp ? mismatch : match(...args);
  });
}

/** Since version 15 nock is an ES module, which loads past `onLoad`. `require` gives the same instance, and passes that hook. */
function requireInterceptor(): void {
  const main = installedFile('nock', dirname(presentFile()));
  if (main?.endsWith('/dist/index.js')) require(join(main, '../lib/interceptor.js'));
}

export function hookNock(): void {
  onLoad(/^nock\/lib\/interceptor\.js$/, (module, library) =>
    hookInterceptor(library, module.exports.prototype, false),
  );
  onLoad(/^nock\/dist\/lib\/interceptor\.js$/, (module, library) =>
    hookInterceptor(library, module.exports.Interceptor?.prototype, ['The interceptor is used up']),
  );
  holders.push(() => quietly(requireInterceptor));
}
