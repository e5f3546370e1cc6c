import { onLoad } from '../../hooks/commonjs.ts';
import { onImport } from '../../hooks/esm.ts';
import type { Library } from '../../hooks/library.ts';
import type { Internal } from '../../hooks/wrap.ts';
import { uncounted } from './uncounted.ts';

function hookStore({ wrap }: Library, store: Internal): void {
  // Early versions do not export it.
  if (store === undefined) return;
  wrap(
    store.prototype,
    'increment',
    uncounted(async () => ({ totalHits: 1, resetTime: new Date() })),
  );
  wrap(
    store.prototype,
    'decrement',
    uncounted(async () => undefined),
  );
}

export function hookExpressLimit(): void {
  onLoad(/^express-rate-limit\/dist\/index\.cjs$/, (module, library) => hookStore(library, module.exports.MemoryStore));
  onImport(
    { url: /\/express-rate-limit\/dist\/index\.mjs/, find: /^export \{/m, put: 'HOOK(MemoryStore); export {' },
    hookStore,
  );
}
