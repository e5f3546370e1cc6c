/** Any JSON value, as histories carry them. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

/** What a client asked of the system, and what came of it. `ok`: happened; `fail`: surely did not; `info`: may have. */
export interface OperationEvent {
  readonly index: number;
  /** The logical client. One that got `info` is retired: what it asked may take effect at any later time. */
  readonly process: number;
  /** What the recorder calls the client, where that is no number, or where it went on after an `info`. */
  readonly client?: string;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: string;
  readonly key?: string;
  readonly value: Json;
  /** Nanoseconds on the runner's monotonic clock. */
  readonly time: number;
  /** The node that was asked. */
  readonly node?: string;
  /** Why it ended in `fail` or `info`. */
  readonly error?: string;
  /**
   * The kind of that error. `timeout`: no response in time; `refused`: no connection; `reset`: the connection broke;
   * `status`: the system responded with an error; `not-understood`: the response does not tell what became of the operation.
   */
  readonly cause?: 'timeout' | 'refused' | 'reset' | 'status' | 'not-understood' | 'other';
  /** The error's name for programs, where the system or the client has one. */
  readonly code?: string;
  /** The request and its response as text, with the facts that the client took from them. */
  readonly exchange?: { readonly request: string; readonly response: string; readonly [fact: string]: Json };
  /** Nanoseconds: when an open-loop schedule wanted it to start, on the same clock. */
  readonly due?: number;
  /** An invocation that nobody recorded: only that the operation ended. */
  readonly isAssumed?: true;
}

/** What the framework did to the system. Each fault event stands up to three times: invoked, proved, healed. */
export interface FaultEvent {
  readonly index: number;
  readonly process: 'nemesis';
  readonly type: 'info';
  readonly f: string;
  readonly value: Json;
  readonly phase: 'invoked' | 'proved' | 'healed';
  readonly time: number;
}

/** What a node said of itself. Agreement reads those of honest nodes only. */
export interface NodeEvent {
  readonly index: number;
  readonly type: 'event';
  readonly node: string;
  readonly event: string;
  readonly value: Json;
  readonly honest: boolean;
  readonly time: number;
}

/** Which part of an experiment begins. */
export interface PhaseEvent {
  readonly index: number;
  readonly type: 'phase';
  readonly phase: string;
  readonly time: number;
}

export type HistoryEvent = OperationEvent | FaultEvent | NodeEvent | PhaseEvent;

/** What had to be assumed or left out to read or judge a history. */
export interface Note {
  readonly about: 'torn' | 'order' | 'clients' | 'completions' | 'keys' | 'numbers' | 'left out' | 'log';
  readonly text: string;
}

/**
 * A frozen record of one run, in the order in which things happened. `time` never goes back among operations, unless the
 * recorder's clock did.
 */
export interface History {
  readonly events: readonly HistoryEvent[];
  /** What the reader of a file had to assume; absent where there was nothing. */
  readonly notes?: readonly Note[];
}

export const isOperation = (event: HistoryEvent): event is OperationEvent =>
  event.type !== 'event' && event.type !== 'phase' && (event as FaultEvent).process !== 'nemesis';
export const isFaultEvent = (event: HistoryEvent): event is FaultEvent =>
  event.type !== 'event' && (event as FaultEvent).process === 'nemesis';

/** The nodes that a fault event `proved` or `healed` names. */
export function nodesOf({ value }: FaultEvent): readonly string[] {
  const nodes = typeof value === 'object' && value !== null && 'nodes' in value ? value.nodes : [];
  return Array.isArray(nodes) ? nodes.filter((node) => typeof node === 'string') : [];
}

export const isNodeEvent = (event: HistoryEvent): event is NodeEvent => event.type === 'event';
export const isPhase = (event: HistoryEvent): event is PhaseEvent => event.type === 'phase';
