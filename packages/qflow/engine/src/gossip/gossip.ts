import type { Json, NodeIndex } from '@qflow/ports';

/** `write`: what waits is written down; `compare`: peers say what they have. */
export type GossipTimer = 'write' | 'compare';

/** What a core of state that nodes compare with each other, without a quorum, takes in besides what its clients ask for. */
export type GossipInput<Message> =
  | { readonly type: 'started' }
  | { readonly type: 'message'; readonly from: NodeIndex; readonly message: Message }
  | { readonly type: 'connected' | 'disconnected'; readonly peer: NodeIndex }
  | { readonly type: 'timer'; readonly timer: GossipTimer };

/** To be done in this order: all appends, the sync, the compaction, if there is room for it; then the rest. */
export type GossipEffect<Record, Message, Answer> =
  | { readonly type: 'append'; readonly record: Record }
  /** What was appended has to be durable before anything is sent, answered or shown. */
  | { readonly type: 'sync' }
  /** These records say all that the log does. */
  | { readonly type: 'compact'; readonly records: readonly Record[] }
  | { readonly type: 'trace'; readonly event: string; readonly value: Json }
  /** A trace that goes out before the turn's records are stored: a crash may repeat it, but cannot hide it. */
  | { readonly type: 'warn'; readonly event: string; readonly value: Json }
  | { readonly type: 'answer'; readonly ticket: number; readonly answer: Answer }
  | { readonly type: 'send'; readonly to: NodeIndex; readonly message: Message }
  | { readonly type: 'set-timer'; readonly timer: GossipTimer; readonly delayMs: number };

/** What every such core knows. */
export interface GossipCore {
  readonly connected: Set<NodeIndex>;
  readonly timers: Set<GossipTimer>;
  /** What clients have asked for and nobody has begun, by the ticket of the answer. */
  readonly waiting: { readonly ticket: number }[];
}
