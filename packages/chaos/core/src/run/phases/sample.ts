import type { PlannedOperation } from '../../cluster/client.ts';

/** One request after the last fault. */
export interface Sample {
  /** In the plural, such as `reads`. Null: it counts in no share of served requests, and only for its node. */
  readonly kind: string | null;
  /** The node that was asked. */
  readonly node?: string | undefined;
  /** Its success does not show that its node takes writes. */
  readonly isRead?: boolean;
  readonly operation?: PlannedOperation;
  /** When it was sent, in milliseconds since the last fault was removed. */
  readonly atMs: number;
  readonly endedMs?: number | undefined;
  /** Null while it is open. */
  readonly isServed: boolean | null;
  /** Its response came long before the timeout. */
  readonly isPrompt?: boolean;
}

/** The service that counts as steady. */
export interface Demand {
  /** Steady service lasts at least so long, */
  readonly forMs: number;
  /** and begins within this time. */
  readonly withinMs: number;
  readonly baselineShare: number;
  /** The fault may have left these down, so each has to serve a write. */
  readonly nodes: readonly string[];
  /** Those of them that get probes of reads, and have to serve one. */
  readonly readable?: readonly string[];
}
