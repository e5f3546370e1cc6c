import { createRequire } from 'node:module';
import type { Library } from '../hooks/library.ts';
import { type Internal, wrap } from '../hooks/wrap.ts';
import { state } from '../pause/state.ts';
import { countUse, reportCall } from './registry.ts';

/** The records and answers of a mock are private fields, so cases go past it, to a copy of its answers. */
function bypass(mock: Internal, original: Internal, rest: Internal[], name: string): Internal {
  const context = mock.mock;
  const times = rest.find((one) => one?.times)?.times ?? Number.POSITIVE_INFINITY;
  const once = new Map<number, Internal>();
  let usual = typeof rest[0] === 'function' ? rest[0] : original;
  wrap(context, 'mockImplementation', (call, args) => {
    [usual] = args;
    return call(...args);
  });
  wrap(context, 'mockImplementationOnce', (call, args) => {
    once.set(args[1] ?? context.callCount(), args[0]);
    return call(...args);
  });

  function next() {
    if (!state.isPaused) {
      once.delete(context.callCount());
      return mock;
    }
    const at = context.callCount() + countUse(mock);
    const answer = once.get(at) ?? (at < times ? usual : original);
    if (answer !== original || name === '') reportCall(name || original.name);
    return answer;
  }
  return new Proxy(mock, {
    apply: (_, self, args) => Reflect.apply(next(), self, args),
    construct: (_, args, target) => Reflect.construct(next(), args, target),
  });
}

export function hookNodeMocks(library: Library): void {
  // The bundler would drop the prefix from a plain `require`, for older versions of Node.js.
  const tracker = Object.getPrototypeOf(createRequire(__filename)('node:test').mock);
  library.wrap(tracker, 'fn', (create, args) => {
    const [original, ...rest] = typeof args[0] === 'function' ? args : [() => {}, ...args.filter(Boolean)];
    return bypass(create(...args), original, rest, '');
  });
  library.wrap(tracker, 'method', (create, args) => {
    const [owner, name, ...rest] = args;
    if (rest.some((one) => one?.getter || one?.setter)) return create(...args);
    const original = owner?.[name];
    const value = bypass(create(...args), original, rest, String(name));
    Object.defineProperty(owner, name, { value });
    return value;
  });
}
