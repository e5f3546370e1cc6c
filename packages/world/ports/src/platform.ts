// The few parts of the platform that every JavaScript host has, and that our pure packages may use.
// They compile without Node's or the browser's types, so these are declared here, once.
declare global {
  class TextEncoder {
    encode(text: string): Uint8Array;
  }
  class TextDecoder {
    constructor(label?: string, options?: { fatal?: boolean; ignoreBOM?: boolean });
    decode(bytes: Uint8Array): string;
  }
  class AbortSignal {
    static any(signals: readonly AbortSignal[]): AbortSignal;
    readonly aborted: boolean;
    readonly reason: unknown;
    throwIfAborted(): void;
    addEventListener(type: 'abort', listener: () => void, options?: { once?: boolean }): void;
    removeEventListener(type: 'abort', listener: () => void): void;
  }
  class AbortController {
    readonly signal: AbortSignal;
    abort(reason?: unknown): void;
  }
  function structuredClone<Value>(value: Value): Value;
}

export {};
