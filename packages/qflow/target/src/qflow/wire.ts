import type { Outcome } from '@qflow/core';
import type {
  AnswerProof,
  DeliveredEvent,
  DocumentChange,
  DocumentEntry,
  DoubtReason,
  Request,
  Result,
  SeatsReport,
} from '@qflow/engine';
import type { Json } from '@qflow/ports';

/** The way to the nodes: HTTP to processes, or a simulated connection. */
export interface Wire {
  readonly nodes: number;
  /** Asks one node. Never rejects; may stay open for ever, so whoever asks gives up by the signal. */
  ask(node: number, request: Request, giving: Pick<AbortController, 'signal'>): Promise<Reply>;
  /** The same, of the node's documents, given up by `signal`. */
  askDocument(node: number, question: DocumentQuestion, signal: AbortSignal): Promise<DocumentReply>;
  /** The same, of its causal broadcast. */
  askBroadcast(node: number, question: BroadcastQuestion, signal: AbortSignal): Promise<BroadcastReply>;
  /** The same, of its blocks. */
  askBlock(node: number, question: BlockQuestion, signal: AbortSignal): Promise<BlockReply>;
  /** Absent in simulation. */
  listPins?(node: number, signal: AbortSignal): Promise<BlockReply>;
  /** Who is in quarantine, as far as one node knows; null when it does not say. */
  askQuarantines(node: number, signal: AbortSignal): Promise<readonly Quarantined[] | null>;
  /** Sends a request as written; null without a response. Simulated nodes have no HTTP API. */
  http?(node: number, request: HttpRequest, signal: AbortSignal): Promise<HttpResponse | null>;
  /** Milliseconds by a clock that never goes back. */
  nowMs(): number;
  /** Calls `action` once after `delayMs`, unless the returned function is called before. */
  after(delayMs: number, action: () => void): () => void;
}

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Null sends none. */
  readonly body: Json;
}

/** `body` is null unless it is JSON. */
export type HttpResponse = { readonly status: number; readonly body: Json };

/** A reply that is no answer. */
export interface Failure {
  readonly kind: 'refused' | 'unknown';
  readonly reason: string;
  /** The node's name for the error. Absent where no node has responded. */
  readonly code?: string;
}

export const outcomeOfFailure = ({ kind, reason, code }: Failure, node: string): Outcome => ({
  type: kind === 'refused' ? 'fail' : 'info',
  error: reason,
  ...(code === undefined ? {} : { cause: 'status', code }),
  node,
});

export type Reply =
  | { readonly kind: 'answer'; readonly result: Result; readonly proof: AnswerProof }
  /** This asking surely did not make the request happen. `forGood`: nor will any other of the same identity. */
  | (Failure & { readonly kind: 'refused'; readonly forGood: boolean })
  /** The request may happen yet. `isPast`: not for this node, which will never tell more than that. */
  | (Failure & { readonly kind: 'unknown'; readonly isPast?: boolean });

const past: ReadonlySet<unknown> = new Set(['proof-gone', 'forgotten', 'name-taken'] satisfies readonly DoubtReason[]);

/** Whether this reason says that asking the node again will not bring the answer. */
export const isPast = (reason: unknown): boolean => past.has(reason);

export interface Quarantined {
  readonly seat: number;
  readonly sinceView: number;
}

/** Of what a node reports of its seats, those in quarantine. */
export const quarantinedIn = ({ seats }: Pick<SeatsReport, 'seats'>): readonly Quarantined[] =>
  seats.flatMap(({ seat, quarantine }) => (quarantine === null ? [] : [{ seat, sinceView: quarantine.sinceView }]));

/** What a client asks of the documents of one node: to change one, or (`changes` null) what is in it. */
export interface DocumentQuestion {
  readonly document: string;
  readonly changes: readonly DocumentChange[] | null;
  /** Nothing is changed unless this entry is there. */
  readonly needs?: string;
}

export type DocumentReply =
  /** In the order of their fields; null where it was changed. */
  { readonly kind: 'done'; readonly entries: readonly DocumentEntry[] | null } | Failure;

/** What a client asks of the causal broadcast of one node: to publish a text, or what was delivered after a place. */
export type BroadcastQuestion =
  | { readonly broadcast: 'publish'; readonly payload: string }
  | { readonly broadcast: 'delivered'; readonly after: number; readonly atMost: number };

export type BroadcastReply =
  /** `events`: none where one was published. */
  { readonly kind: 'done'; readonly events: readonly DeliveredEvent[] } | Failure;

/** What a client asks of the blocks of one node: to keep this content, or (`content` null) what an identifier names. */
export interface BlockQuestion {
  readonly block: string;
  readonly content: Uint8Array | null;
}

export type BlockReply =
  /** `content`: null where one was kept. */
  { readonly kind: 'done'; readonly content: Uint8Array | null } | Failure;
