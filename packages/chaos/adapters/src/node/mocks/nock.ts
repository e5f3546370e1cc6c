import { onLoad } from '../hooks/commonjs.ts';
import { state } from '../pause/state.ts';
import { countUse, reportMock, usesOf } from './registry.ts';

/** In a pause an interceptor is used up only for the request that has used it. */
export function hookNock(): void {
  onLoad(/^nock\/lib\/interceptor\.js$/, (module, { wrap }) => {
    wrap(module.exports.prototype, 'markConsumed', (consume, args, interceptor) => {
      if (!state.isPaused) return consume(...args);
      countUse(interceptor);
      reportMock(`${interceptor.basePath} (nock)`);
    });
    wrap(module.exports.prototype, 'match', (match, args, interceptor) => {
      const isUsedUp =
        state.isPaused && !interceptor.scope.shouldPersist() && usesOf(interceptor) >= interceptor.counter;
      return !isUsedUp && match(...args);
    });
  });
}
