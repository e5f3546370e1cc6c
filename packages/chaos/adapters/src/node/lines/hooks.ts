/** A hook that does not fit only costs a finding its line. */
export function quietly<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** Wraps a method. An inherited one is looked up at each call, since `domain` and tracing agents replace it later. */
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
