import type { Json, NodeIndex } from '@qflow/ports';
import type { KeptSnapshot } from '../sync/kept-snapshot.ts';
import type { Manifest } from '../sync/manifest.ts';
import type { Certificate } from './certificate.ts';
import type { HeldBlock } from './chain.ts';
import type { Message, Propose } from './messages.ts';
import type { Vote } from './vote.ts';
import type { BaseRecord, LogRecord } from './vote-log.ts';

/**
 * `view`: timeout for the leader. `resend`: what is not final is said again. `block`: the next proposal is due.
 * `forward`: no vote has taken this node's requests to its peers.
 */
export type TimerName = 'view' | 'resend' | 'block' | 'forward';

/** What happens to a node's consensus. */
export type Input =
  | { readonly type: 'start' }
  /** `bytes`: the message as it came, which names it in events. */
  | { readonly type: 'message'; readonly from: NodeIndex; readonly message: Message; readonly bytes?: Uint8Array }
  | { readonly type: 'timer'; readonly timer: TimerName }
  | { readonly type: 'connected'; readonly peer: NodeIndex }
  | { readonly type: 'disconnected'; readonly peer: NodeIndex }
  | { readonly type: 'submit'; readonly request: Uint8Array }
  /** The disk takes writes again: whatever was said meanwhile is lost. */
  | { readonly type: 'resumed' }
  /** A snapshot is whole on disk: what led to it is no longer needed there. */
  | { readonly type: 'snapshot-written'; readonly base: BaseRecord };

/**
 * What a step wants done, as plain data. The driver does all `persist` first, syncs once (so it is with the pieces of a
 * snapshot, and with the shorter log that `compact` asks for), then the traces, then the
 * rest in this order: nothing leaves a node before what it depends on is durable. Two things wait for no disk, since this node
 * promises nothing by them: what follows from certificates alone, and a leader's block, though not its vote.
 */
export type Effect<State> =
  | { readonly type: 'persist'; readonly record: LogRecord }
  | { readonly type: 'trace'; readonly event: string; readonly value: Json }
  | { readonly type: 'send'; readonly to: NodeIndex; readonly message: Message }
  /** `isAwaited`: the peers can do nothing before they have the requests. */
  | {
      readonly type: 'forward';
      readonly to: readonly NodeIndex[];
      readonly requests: readonly Uint8Array[];
      readonly isAwaited: boolean;
    }
  | { readonly type: 'broadcast'; readonly message: Message }
  /** To half of the peers, then a trace, then to the others: experiments stop a leader in between. */
  | { readonly type: 'broadcast-proposal'; readonly message: Propose }
  /** Replaces the timer of that name. */
  | { readonly type: 'set-timer'; readonly timer: TimerName; readonly delayMs: number }
  | { readonly type: 'cancel-timer'; readonly timer: TimerName }
  /** These blocks, in order of height, are final: the certificate names the last. */
  | { readonly type: 'finalized'; readonly blocks: readonly HeldBlock<State>[]; readonly certificate: Certificate }
  /** To be written to disk when there is time. */
  | { readonly type: 'take-snapshot'; readonly snapshot: KeptSnapshot<State> }
  /** A snapshot from peers, as it comes in: durable before anything else happens. */
  | {
      readonly type: 'keep-manifest';
      readonly manifest: Manifest;
      readonly contents: readonly (Uint8Array | undefined)[];
    }
  | { readonly type: 'keep-piece'; readonly index: number; readonly content: Uint8Array }
  | { readonly type: 'keep-whole' }
  /** The log may do without what led to the newest snapshot, that of this height. */
  | { readonly type: 'compact'; readonly height: number }
  /** This block is final, and the state after it came without the blocks before it. */
  | { readonly type: 'installed'; readonly head: HeldBlock<State> }
  /** Two votes by which everybody can see that their voter lies. */
  | { readonly type: 'accuse'; readonly one: Vote; readonly other: Vote }
  /** A proof that more than f validators are faulty: the node has stopped for good. */
  | { readonly type: 'halt'; readonly reason: string };
