/** A proxied connection, seen from the caller's end: delays and stalls lie between it and the dependency. */
export interface Wire {
  /** The host and port that the caller has dialled. Absent where the dependency's own address leads to the proxy. */
  readonly address?: string | undefined;
  toDependency(bytes: Buffer): void;
  toCaller(bytes: Buffer): void;
  /** Closes both sides once the caller has the bytes so far. */
  end(): void;
  reset(): void;
  /** No response is held any more, so the dependency's close may follow. */
  resume?(): void;
}
