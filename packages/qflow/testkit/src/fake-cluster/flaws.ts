import type { Undo } from '@qflow/core';

/** How a fake cluster misbehaves. None by default. */
export interface Flaws {
  /** The environment cannot deploy. */
  readonly deployFails?: boolean;
  /** This node never serves. */
  readonly deadNode?: string;
  /** While a node is gone, writes are acknowledged and not stored. */
  readonly losesWrites?: boolean;
  /** Nothing is served any more once the leader has crashed. */
  readonly neverFailsOver?: boolean;
  /** So long after its process runs again a node is ready. */
  readonly readyAfterMs?: number;
  /** This node refuses to start again. */
  readonly neverStartsAgain?: string;
  /** A node that is started again stays behind. */
  readonly neverCatchesUp?: boolean;
  /** A kill does nothing. */
  readonly killDoesNothing?: boolean;
  /** The state of processes cannot be seen. */
  readonly stateThrows?: boolean;
  /** Armed nodes never reach their event, or the one of this name does not. */
  readonly neverReachesEvents?: boolean | string;
  /** Undoing this fails. */
  readonly undoFails?: Undo['undo'];
  /** The scan finds this. */
  readonly residue?: string;
  /** The host was kept waiting for so long, at every reading. */
  readonly starvedMs?: number;
  /** A log with a flipped bit is taken for sound. */
  readonly acceptsDamage?: boolean;
  /** A node that died while it synced forgets what it had. */
  readonly syncsAnew?: boolean;
  /** Whatever is undone leaves five descriptors open on every node. */
  readonly leaks?: boolean;
  /** Something that was asked for is under way for ever. */
  readonly neverFinishes?: boolean;
  /** Nobody passes over a slow leader. */
  readonly trustsTheSlow?: boolean;
}
