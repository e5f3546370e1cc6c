import type { Json, StepLimits } from '@qflow/ports';

/** A flow as its owner defines it, with every default filled in. The first step is where an execution begins. */
export interface Flow {
  readonly id: string;
  readonly name: string;
  /** The owner's own word, such as "1.2.0". A flow of one id may have several versions. */
  readonly version: string;
  readonly owner: string;
  /** Steps that one execution takes at most: what bounds loops. */
  readonly greatestSteps: number;
  readonly steps: readonly Step[];
}

export type Step = TaskStep | ConditionStep | ParallelStep | EventTriggerStep | ModuleCallStep;
/** A step whose code the sandbox runs. */
export type CodeStep = TaskStep | ModuleCallStep;

/** Where it goes on: a step, `end` (of the branch, or of the execution as completed), or `fail`. */
export type Next = string;
export const end: Next = 'end';
export const failure: Next = 'fail';

interface Common {
  readonly id: string;
  readonly onSuccess: Next;
  readonly onFailure: Next;
}

interface Code {
  /** Milliseconds of wall clock that one attempt may take. */
  readonly timeout: number;
  readonly retryPolicy: RetryPolicy;
  readonly resourceLimits: StepLimits;
}

/** `source`: the body of a JavaScript function of `input` = `{input, outputs, failure, attempt}`; it returns `{output, effects}`. */
export interface TaskStep extends Common, Code {
  readonly type: 'task';
  readonly source: string;
}

/** `module`: a WebAssembly module in base64, with the exports `memory`, `alloc` and `run`; same input and result as a task. */
export interface ModuleCallStep extends Common, Code {
  readonly type: 'module-call';
  readonly module: string;
}

/** True leads to `onSuccess`, false to `onFailure`. Its output is which of the two. */
export interface ConditionStep extends Common {
  readonly type: 'condition';
  readonly condition: Condition;
}

/** Goes through all branches, named by their first steps, and on when each has come to its end. Its output: theirs by branch. */
export interface ParallelStep extends Common {
  readonly type: 'parallel';
  readonly branches: readonly string[];
}

/** Waits for an event published since the execution began. The event's payload is its output. */
export interface EventTriggerStep extends Common {
  readonly type: 'event-trigger';
  readonly event: string;
  /** Milliseconds to wait before it fails. */
  readonly timeout: number;
}

/** After attempt n it waits `backoffMs` × `factor`^(n−1), at most `greatest` ms, less up to half of that by chance. */
export interface RetryPolicy {
  readonly maxAttempts: number;
  readonly backoffMs: number;
  readonly factor: number;
  readonly greatest: number;
}

/** Data, never code: its cost is bounded by its size. */
export type Condition =
  | { readonly all: readonly Condition[] }
  | { readonly any: readonly Condition[] }
  | { readonly not: Condition }
  | { readonly compare: Comparison };

/**
 * Compares what stands at `path` with `value`, or with what stands at `valueAt`. A path is dotted and begins with `input`,
 * `outputs` or `failure`: `outputs.fetch.items.0`. What is not there is null. Orderings hold between two numbers or two texts.
 */
export type Comparison = {
  readonly path: string;
  readonly is: Relation;
} & ({ readonly value: Json } | { readonly valueAt: string });

export const relations = [
  'equal',
  'different',
  'less',
  'at-most',
  'greater',
  'at-least',
  /** A list holds the value, or a text the other text. */
  'containing',
] as const;
export type Relation = (typeof relations)[number];
