import {
  type History,
  isFaultEvent,
  isNodeEvent,
  isOperation,
  isPhase,
  type NodeEvent,
  type OperationEvent,
} from '@qflow/checkers';
import * as z from 'zod';
import { isServed } from '../workloads/driver.ts';

/** An operation of the open-loop schedule; times are milliseconds since the run's start. */
export interface ScheduledOperation {
  readonly dueMs: number;
  /** Null: it never ended. */
  readonly endedMs: number | null;
  readonly outcome: 'ok' | 'fail' | 'info';
  /** `ok`, or an answer that an expectation did not hold. */
  readonly isServed: boolean;
  readonly f: string;
  /** An application responded to a read, and showed no value. */
  readonly isEmpty?: boolean;
  /** Who answered, or was asked. */
  readonly node?: string | undefined;
}

export interface Harm {
  readonly f: string;
  readonly nodes: readonly string[];
  /** When it was done, not when it was proved. */
  readonly atMs: number;
}

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A span that may have lasted beyond what was seen of it. */
export interface Interval extends Span {
  readonly isOver: boolean;
}

/** The times that a run has taken beside its history. */
export interface Timings {
  /** Each fault, from its injection until its removal was complete. */
  readonly faults: readonly Interval[];
  /** From each removal after which no fault was in force, until the system had recovered. */
  readonly recoveries: readonly Interval[];
  /** Times without a fault in which a node served nothing. */
  readonly nodeOutages: readonly Interval[];
}

/** A history as the metrics read it: once, in milliseconds since the run's start. */
export interface Measured extends Partial<Timings> {
  readonly operations: readonly ScheduledOperation[];
  readonly phases: ReadonlyMap<string, Span>;
  /** Proved harm, in order of its beginning. */
  readonly harms: readonly Harm[];
  /** When faults were healed, in order. */
  readonly healedAtMs: readonly number[];
  readonly nodeEvents: readonly (Pick<NodeEvent, 'node' | 'event' | 'value'> & { readonly atMs: number })[];
  readonly endMs: number;
}

export function measured(history: History, startNs: number, timings?: Timings): Measured {
  const atMs = (time: number): number => (time - startNs) / 1e6;
  const last = history.events.reduce((latest, { time }) => Math.max(latest, time), startNs);
  return {
    ...timings,
    operations: scheduled(history, atMs),
    phases: phaseSpans(history, atMs),
    harms: provedHarms(history, atMs),
    healedAtMs: history.events
      .filter((event) => isFaultEvent(event) && event.phase === 'healed')
      .map(({ time }) => atMs(time)),
    nodeEvents: history.events
      .filter(isNodeEvent)
      .map(({ node, event, value, time }) => ({ node, event, value, atMs: atMs(time) }))
      .sort((a, b) => a.atMs - b.atMs),
    endMs: atMs(last),
  };
}

function scheduled(history: History, atMs: (time: number) => number): readonly ScheduledOperation[] {
  const open = new Map<number, OperationEvent & { due: number }>();
  const paired: ScheduledOperation[] = [];
  for (const event of history.events) {
    if (!isOperation(event)) continue;
    if (event.type === 'invoke') {
      if (event.due !== undefined) open.set(event.process, { ...event, due: event.due });
      continue;
    }
    const invoked = open.get(event.process);
    if (invoked === undefined) continue;
    open.delete(event.process);
    const outcome = event.type;
    paired.push({
      dueMs: atMs(invoked.due),
      endedMs: atMs(event.time),
      outcome,
      f: invoked.f,
      isEmpty: outcome === 'ok' && invoked.f === 'read' && event.exchange !== undefined && event.value === null,
      node: event.node ?? invoked.node,
      isServed: isServed({ type: outcome, ...(event.error === undefined ? {} : { error: event.error }) }),
    });
  }
  for (const { due, f, node } of open.values()) {
    paired.push({ dueMs: atMs(due), endedMs: null, outcome: 'info', isServed: false, f, node });
  }
  return paired.sort((a, b) => a.dueMs - b.dueMs);
}

const harmSchema = z.object({ nodes: z.array(z.string()), injectedAtMs: z.number() });

function provedHarms(history: History, atMs: (time: number) => number): readonly Harm[] {
  return history.events
    .filter(isFaultEvent)
    .filter(({ phase }) => phase === 'proved')
    .map(({ f, value, time }): Harm => {
      const told = harmSchema.safeParse(value).data;
      return { f, nodes: told?.nodes ?? [], atMs: told?.injectedAtMs ?? atMs(time) };
    })
    .sort((a, b) => a.atMs - b.atMs);
}

function phaseSpans(history: History, atMs: (time: number) => number): ReadonlyMap<string, Span> {
  const spans = new Map<string, Span>();
  const starts = history.events.filter(isPhase);
  const end = history.events.reduce((latest, { time }) => Math.max(latest, time), 0);
  starts.forEach(({ phase, time }, place) => {
    spans.set(phase, { fromMs: atMs(time), toMs: atMs(starts[place + 1]?.time ?? end) });
  });
  return spans;
}
