import type { AttestableOutcome, Crypto, Digest, Json, NodeIndex, Share, StepOrder, Unfinished } from '@qflow/ports';
import type { EngineConfiguration } from '../configuration.ts';
import type { CommitLeg } from '../ledger/request.ts';
import type { FlowRules } from '../rules.ts';
import type { ResultEvidence } from '../seats/evidence.ts';
import type { ExecutionEntry } from './entries.ts';
import type { Flow } from './flow.ts';
import type { LegCertificates } from './leg.ts';
import type { LegMessage, LegShare } from './leg-message.ts';
import type { LegRun } from './leg-run.ts';
import type { LegSigning } from './leg-signature.ts';
import type { Pace } from './pace.ts';
import type { Claim, StepResult } from './step-result.ts';

/** What happens to the executor of a node. */
export type ExecutorInput =
  /** A final block left an execution so; null: it is forgotten. */
  | {
      readonly type: 'checkpoint';
      readonly execution: string;
      readonly entry: ExecutionEntry | null;
      readonly flow: Flow | null;
      /** Times from before a restart. */
      readonly restored?: Since | undefined;
    }
  | { readonly type: 'message'; readonly from: NodeIndex; readonly message: LegMessage }
  | {
      readonly type: 'outcome';
      readonly execution: string;
      /** Of the run that asked: a later one no longer wants to know. */
      readonly run: number;
      readonly cursor: number;
      readonly outcome: AttestableOutcome | Unfinished;
    }
  | { readonly type: 'timer'; readonly execution: string }
  | { readonly type: 'connected'; readonly peer: NodeIndex }
  | { readonly type: 'disconnected'; readonly peer: NodeIndex };

/** What the executor wants done, as plain data: first the traces, then the rest in this order. */
export type ExecutorEffect =
  | { readonly type: 'trace'; readonly event: string; readonly value: Json }
  | { readonly type: 'broadcast'; readonly message: LegMessage }
  | {
      readonly type: 'run';
      readonly execution: string;
      readonly run: number;
      readonly cursor: number;
      readonly order: StepOrder;
    }
  | { readonly type: 'commit'; readonly leg: CommitLeg; readonly number: number }
  /** Everybody can see that somebody lies. */
  | { readonly type: 'accuse'; readonly evidence: ResultEvidence }
  /** Replaces the timer of that execution; null cancels it. */
  | { readonly type: 'set-timer'; readonly execution: string; readonly delayMs: number | null };

export interface ExecutorParts {
  readonly configuration: EngineConfiguration;
  readonly crypto: Crypto;
  readonly rules: FlowRules;
  readonly certificates: LegCertificates;
  /** Whether a validator takes no part: it is in quarantine. */
  sitsOut(node: NodeIndex): boolean;
}

/** Shares that say the same, signed alike. */
export interface Group {
  readonly type: LegSigning;
  readonly claim: Claim;
  readonly steps: number;
  readonly digest: Digest;
  readonly shares: Map<NodeIndex, Share>;
}

/** What this node has signed, so it holds the results behind the digest. */
export interface Signed {
  readonly key: string;
  readonly results: readonly StepResult[];
  readonly message: LegShare;
}

/** The leg that starts from the present checkpoint of one execution, as far as this node knows it. */
export interface Work {
  readonly execution: string;
  readonly flow: Flow;
  readonly entry: ExecutionEntry;
  readonly order: readonly NodeIndex[];
  readonly sinceMs: Since;
  /** When the leg may begin. */
  due: Due;
  /** It could begin as soon as this node saw it. */
  readonly isReady: boolean;
  run: { readonly number: number; readonly leg: LegRun } | null;
  /** Not before then, after a run that came to nothing. */
  runAfterMs: number;
  readonly signed: Signed[];
  readonly groups: Map<string, Group>;
  /** Executors whose share was bad, or that contradict what was computed here. */
  readonly accused: Set<NodeIndex>;
  /** Those of them whom f + 1 contradict. */
  readonly convicted: Set<NodeIndex>;
  certified: { readonly signed: Signed; readonly proof: Uint8Array; readonly atMs: number } | null;
  handedInMs: number | null;
  resendAtMs: number;
}

/** The start of each wait and backoff of one execution, by this node's monotonic clock. */
export interface Since {
  /** Lines that the execution had logged by then. */
  readonly lines: number;
  readonly atMs: ReadonlyMap<string, number>;
}

/** `run`: steps of code, now or after a backoff. */
export type Due =
  | { readonly kind: 'run'; readonly atMs: number; readonly cursors: readonly number[] }
  /** An event that did not come. `next`: the one that will not have come after it. */
  | { readonly kind: 'expire'; readonly atMs: number; readonly cursors: readonly [number]; readonly next: Due }
  /** It waits for an event without end in sight here, or is paused. */
  | { readonly kind: 'nothing' };

/** The whole state of one node's executor. Changed in place by the files that `executor-step.ts` lists. */
export interface Executor extends ExecutorParts {
  readonly faults: number;
  /** What a leg is given before one more executor begins, while legs take no longer than they should. */
  readonly leastTimeoutMs: number;
  /** What it is given now. */
  currentTimeoutMs: number;
  /** What legs take, the faster ones counting for more. */
  usualMs: number;
  readonly resendMs: number;
  nowMs: number;
  effects: ExecutorEffect[];
  runs: number;
  /** Runs that have not ended. */
  underWay: number;
  /** Legs here and elsewhere that could begin at once, by the owner of their flow. */
  readonly ready: Map<string, number>;
  readonly pace: Pace;
  readonly works: Map<string, Work>;
  readonly connected: Set<NodeIndex>;
  /** Shares of legs that this node has not come to, the last of each peer and execution. */
  readonly early: Map<string, LegShare>;
}

/** The one way to take up a work, another in its place, or none. */
export function setWork(executor: Executor, execution: string, work: Work | null): void {
  const before = executor.works.get(execution);
  if (before?.isReady === true) {
    executor.pace.note(executor.nowMs);
  }
  countReady(executor, before, -1);
  countReady(executor, work, 1);
  if (work === null) {
    executor.works.delete(execution);
  } else {
    executor.works.set(execution, work);
  }
}

function countReady({ ready }: Executor, work: Work | null | undefined, change: 1 | -1): void {
  if (work?.isReady) {
    const { owner } = work.flow;
    const count = (ready.get(owner) ?? 0) + change;
    count === 0 ? ready.delete(owner) : ready.set(owner, count);
  }
}

/** The one way to begin, end or drop a run. */
export function setRun(executor: Executor, work: Work, run: Work['run']): void {
  executor.underWay += (run === null ? 0 : 1) - (work.run === null ? 0 : 1);
  work.run = run;
}

export const greatestEarly = 2_048;

export function trace(executor: Executor, event: string, value: Json): void {
  executor.effects.push({ type: 'trace', event, value });
}
