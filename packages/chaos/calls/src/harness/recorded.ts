import type { ClusterNode } from '@qflow/core';
import type { ItemOperation, Reply } from '@qflow/systems';

export type SendRecorded = (to: ClusterNode, withinMs: number) => Promise<Omit<Reply, 'use'>>;

/** A recorded request is an operation without placeholders. It starts from a checkpoint, and not from a fresh item. */
export interface Recorded {
  rewind(): Promise<void>;
  readonly send: SendRecorded;
  /** Its path, a line break, and its body in Latin-1. Empty where it is too large to be varied. */
  readonly text: string;
  senderOf(path: string, body: string): SendRecorded;
  /** The recorded reads that may show its effect, by their endpoint. */
  readonly reads: ReadonlyMap<string, SendRecorded>;
  /** The files of its checkpoint that are gone. */
  removedFiles(): Promise<readonly string[]>;
  /** The silence in which its jobs are awaited, where the recording has shown that it has none. */
  readonly listensMs?: number | undefined;
}

export type Operation = ItemOperation & {
  readonly recorded?: Recorded;
  /** The operation whose text it varies. */
  readonly original?: ItemOperation;
};
