import { type Call, type CallProtocol, clientsOf } from '../../cluster/calls.ts';
import type { PatternFinding } from '../../result/pattern.ts';
import type { Span } from '../measured.ts';
import { quantile } from './finding.ts';

export type TimedCall = Omit<Call, 'startNs' | 'endNs'> & Span;
export type Request = Span & { readonly f: string; readonly isServed: boolean; readonly isEmpty?: boolean };

/** Both sides of one caller while one dependency fails. A span that never ended lasts to infinity. */
export interface Traffic {
  readonly protocol: CallProtocol | null;
  /** From the caller to the dependency, in the order of their start. */
  readonly calls: readonly TimedCall[];
  /** From the workload to the caller. A worker has none. */
  readonly requests: readonly Request[];
  readonly clientTimeoutMs: number;
  readonly baseline: Span;
  readonly under: PatternFinding['under'];
  /** The injections of the fault. Only the first meets pools and breakers in their normal state. */
  readonly windows: readonly [Span, ...Span[]];
  /** The end of the record. */
  readonly endMs: number;
}

export const lengthOf = ({ fromMs, toMs }: Span): number => toMs - fromMs;

export const startedIn = <Item extends Span>(span: Span, items: readonly Item[]): readonly Item[] =>
  items.filter(({ fromMs }) => fromMs >= span.fromMs && fromMs < span.toMs);

export const encloses = (outer: Span, inner: Span): boolean => inner.fromMs >= outer.fromMs && inner.toMs < outer.toMs;

export const within = <Item extends Span>(span: Span, items: readonly Item[]): readonly Item[] =>
  items.filter((item) => encloses(span, item));

export const hasFailed = ({ outcome }: TimedCall): boolean => outcome !== 'ok' && outcome !== 'open';

export const isDecoded = ({ protocol }: Traffic): boolean => clientsOf(protocol) !== undefined;

/** The time from the start of each call to the next, or to the end of the span. */
export const gapsIn = (span: Span, calls: readonly Span[]): readonly Span[] =>
  startedIn(span, calls).map(({ fromMs }, place, all) => ({ fromMs, toMs: all[place + 1]?.fromMs ?? span.toMs }));

/** The gap between calls that a typical moment of the span lies in. Neither bursts nor a hiccup of the machine move it. */
export function usualGapMs(span: Span, calls: readonly Span[]): number {
  let leftMs = lengthOf(span) / 2;
  for (const gapMs of gapsIn(span, calls)
    .map(lengthOf)
    .sort((one, other) => one - other)) {
    leftMs -= gapMs;
    if (leftMs <= 0) return gapMs;
  }
  return Number.POSITIVE_INFINITY;
}

/** A request that takes longer than this has waited for something. */
export const promptMs = ({ baseline, requests }: Traffic): number =>
  Math.max(80, 3 * quantile(within(baseline, requests).map(lengthOf), 0.75));

/** Whether these requests hold several of each operation of the baseline, and so would normally cause calls. */
export function isFullLoad({ baseline, requests }: Traffic, some: readonly Request[]): boolean {
  const operations = [...new Set(startedIn(baseline, requests).map(({ f }) => f))];
  return operations.length > 0 && operations.every((name) => some.filter(({ f }) => f === name).length >= 3);
}
