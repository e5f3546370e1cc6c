import { onLoad } from '../hooks/commonjs.ts';
import { onImport } from '../hooks/esm.ts';
import { type Around, wrapped } from '../hooks/wrap.ts';
import { atReset, state } from '../pause/state.ts';
import { countUse, keep, reportCall } from './registry.ts';

const callsBefore = new Map<object, number>();

/** A stub picks the answer of `onCall` by its count of calls. */
const countByRequest: Around = (invoke, args, proxy) => {
  if (!state.isPaused) return invoke(...args);
  for (const fake of [proxy, ...(proxy.matchingFakes?.(args[2]) ?? [])]) {
    if (!callsBefore.has(fake)) {
      keep(fake);
      callsBefore.set(fake, fake.callCount);
      atReset(() => callsBefore.delete(fake));
    }
    fake.callCount = callsBefore.get(fake)! + countUse(fake);
  }
  const isSpy = proxy.wrappedMethod !== undefined && proxy.behaviors === undefined;
  if (!isSpy) reportCall(/^(stub|spy|fake)$/.test(proxy.displayName) ? undefined : proxy.displayName);
  return invoke(...args);
};

export function hookSinon(): void {
  onLoad(/^sinon\/lib\/sinon\/proxy-invoke\.js$/, (module, { wrap, need }) => {
    need(module.exports.call, 'invoke');
    wrap(module, 'exports', countByRequest);
  });
  const patch = {
    url: /\/sinon\/pkg\/sinon-esm\.js/,
    find: /\binvoke: (proxyInvoke|invoke),/,
    put: 'invoke: HOOK($1),',
  };
  onImport(patch, (_, invoke) => wrapped(invoke, countByRequest));
}
