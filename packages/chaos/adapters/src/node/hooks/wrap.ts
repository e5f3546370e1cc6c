// This folder patches libraries. `onLoad` in commonjs.ts runs a hook when a file loads, and esm.ts does so for ES modules. The hook
// then replaces methods: after `wrap(pool, 'query', (query, args) => query(...args))`, each query passes that function.
// biome-ignore lint/suspicious/noExplicitAny: internals have no types, and differ between versions
export type Internal = any;

/** @param call the original function, on the same receiver */
export type Around = (call: (...args: Internal[]) => Internal, args: Internal[], self: Internal) => unknown;

/** Keeps the function's properties, such as its form for `promisify`. */
export function wrapped(original: Internal, around: Around): Internal {
  function wrapper(this: unknown, ...args: unknown[]) {
    return around(original.bind(this), args, this);
  }
  const { arguments: _arguments, caller: _caller, ...properties } = Object.getOwnPropertyDescriptors(original);
  return Object.defineProperties(wrapper, properties);
}

export function wrap(owner: Internal, name: string, around: Around): void {
  owner[name] = wrapped(owner[name], around);
}

export function onAssignment(owner: Internal, name: string, listener: (value: Internal) => void): void {
  let value = owner[name];
  const set = (next: unknown) => {
    value = next;
    listener(next);
  };
  Object.defineProperty(owner, name, { configurable: true, enumerable: true, get: () => value, set });
}

/** As `wrap`, but an inherited method is looked up at each call, since `domain` and tracing agents replace it later. */
export function around<Self extends object>(
  prototype: Self,
  name: string,
  wrapper: (self: Self, given: readonly unknown[], proceed: () => unknown) => unknown,
): void {
  const own = Object.getOwnPropertyDescriptor(prototype, name);
  function value(this: Self, ...given: unknown[]): unknown {
    return wrapper(this, given, () => (own?.value ?? Object.getPrototypeOf(prototype)[name]).apply(this, given));
  }
  Object.defineProperty(prototype, name, { value, writable: true, configurable: true, enumerable: true });
}
