import { type FaultEvent, type History, isFaultEvent, nodesOf } from '../history/history.ts';
import type { Operation } from '../history/operations.ts';

/**
 * The size of a loss: how many of all that were acknowledged, which were the first and the last, and what was done to the
 * system when that began or ended, whichever is nearer.
 * @param lost in order of invocation, at least one
 */
export function sizeOfLoss(
  history: History,
  lost: readonly { readonly operation: Operation; readonly value: unknown }[],
  acknowledged: number,
): string {
  const [first] = lost;
  const last = lost.at(-1);
  const span =
    lost.length === 1
      ? JSON.stringify(first?.value)
      : `from ${JSON.stringify(first?.value)} to ${JSON.stringify(last?.value)}`;
  const size = `${counted(lost.length)} of ${counted(acknowledged)} acknowledged writes ${lost.length === 1 ? 'is' : 'are'} gone, ${span}`;
  const harm = nearestHarm(
    history,
    [first, last].flatMap((one) => one?.operation.completion?.time ?? []),
  );
  return harm === undefined ? size : `${size}, with the ${harm}`;
}

/**
 * The size of a loss as data, to compare with a recovery point objective. Each lost write is attributed to the first
 * fault that ended after it. `lostSpanMs` is the longest time from the first to the last lost write of one fault.
 */
export function lossEvidence(history: History, lost: readonly Operation[], acknowledgedWrites: number) {
  const faultEnds = history.events.filter((event) => isFaultEvent(event) && event.phase === 'healed');
  const spans = new Map<number, { readonly fromNs: number; readonly toNs: number }>();
  for (const { invocation, completion } of lost) {
    const { time } = completion ?? invocation;
    const fault = faultEnds.findIndex((end) => end.time >= time);
    const { fromNs = time, toNs = time } = spans.get(fault) ?? {};
    spans.set(fault, { fromNs: Math.min(fromNs, invocation.time), toNs: Math.max(toNs, time) });
  }
  const lostSpanMs = Math.max(0, ...[...spans.values()].map(({ fromNs, toNs }) => toNs - fromNs)) / 1e6;
  return { lostWrites: lost.length, acknowledgedWrites, lostSpanMs };
}

const counted = (count: number): string => count.toLocaleString('en-US');

function nearestHarm(history: History, moments: readonly number[]): string | undefined {
  const startNs = history.events[0]?.time ?? 0;
  const harms = history.events.filter((event): event is FaultEvent => isFaultEvent(event) && event.phase === 'proved');
  let nearest: { readonly faultEvent: FaultEvent; readonly atNs: number; readonly distance: number } | undefined;
  for (const faultEvent of harms) {
    const atNs = injectedAt(faultEvent, startNs);
    const distance = Math.min(...moments.map((moment) => Math.abs(moment - atNs)));
    if (nearest === undefined || distance < nearest.distance) nearest = { faultEvent, atNs, distance };
  }
  if (nearest === undefined) return undefined;
  const { faultEvent, atNs } = nearest;
  const whom = nodesOf(faultEvent).join(', ');
  return `${faultEvent.f}${whom === '' ? '' : ` of ${whom}`} ${((atNs - startNs) / 1e9).toFixed(1)} s after the start`;
}

/** Harm is proved a while after it was done. */
function injectedAt({ value, time }: FaultEvent, startNs: number): number {
  const said = typeof value === 'object' && value !== null && 'injectedAtMs' in value ? value.injectedAtMs : undefined;
  return typeof said === 'number' ? startNs + said * 1e6 : time;
}
