import type { Means } from '@qflow/core';

/** Harm by whoever connects to nodes past every rule of their links. */
export interface Outsider extends Means {
  /** The node has ended: its ports may be another program's, which is left alone. */
  forget(name: string): void;
  close(): Promise<void>;
}
