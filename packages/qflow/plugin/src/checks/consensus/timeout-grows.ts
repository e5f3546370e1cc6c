import { type Checker, type Evidence, fail, type History, inconclusive, pass } from '@qflow/checkers';
import { readsOfStays, type Stay, staysOf } from './views.ts';

/** The timeout has an end, which is beyond so many times the first one; more than that nobody is asked for. */
const GREATEST = 8;

/** Clocks are read a little before and after what they time, and may be so much too fast by nature. */
const CLOCK_MS = 1;
const DRIFT = 0.05;

export interface TimeoutGrowsOptions {
  /** How long a node waits for a leader at first. */
  readonly viewTimeoutMs: number;
  /** How many nodes may be faulty: whoever hears of more that give a view up does so too, before its time. */
  readonly tolerance: number;
}

/**
 * That holds until leaders are quick again. Judged by least times: timers never fire early, so a time-out that came
 * too soon is a fault on any machine, and a slow machine can only hide one. Reads what `staysOf` does.
 */
export function timeoutGrows({ viewTimeoutMs, tolerance }: TimeoutGrowsOptions): Checker {
  return {
    name: 'patience-grows',
    meaning: 'A node that gave up a leader after a time-out waits twice as long for the next one.',
    category: 'performance',
    reads: readsOfStays,

    check(history) {
      const kept: Evidence[] = [];
      for (const { stay, leastMs, isTimeOut } of leastTimeouts(history, viewTimeoutMs, tolerance)) {
        if (leastMs === viewTimeoutMs) continue;
        const stayedMs = ((stay.gaveUp?.atNs ?? stay.leftNs ?? stay.enteredNs) - stay.enteredNs) / 1e6;
        const { node, view } = stay;
        const evidence = { node, view, stayedMs, leastMs, gaveUp: stay.gaveUp !== null };
        if (isTimeOut && stayedMs < leastMs / (1 + DRIFT) - CLOCK_MS) {
          return fail(
            `${node} gave view ${view} up after ${stayedMs.toFixed(0)} ms, when it had to wait for ${leastMs} ms at least`,
            [evidence],
          );
        }
        if (stayedMs > viewTimeoutMs && (isTimeOut || stay.gaveUp === null)) kept.push(evidence);
      }
      return kept.length > 0
        ? pass(kept.slice(0, 5))
        : inconclusive(`nobody who had given up a leader waited for longer than ${viewTimeoutMs} ms afterwards`);
    },
  };
}

interface LeastTimeout {
  readonly stay: Stay;
  /** The least timeout that its node may have in it. */
  readonly leastMs: number;
  /** Whether nothing but its time being over can have made it give up. */
  readonly isTimeOut: boolean;
}

/**
 * The timeout doubles after each time-out. Half of it is taken back after views that came to their block in time:
 * here after each of them, in the engine only after quick ones.
 */
function* leastTimeouts(history: History, firstMs: number, tolerance: number): Generator<LeastTimeout> {
  const stays = staysOf(history);
  const votesNs = new Map<number, readonly number[]>();
  for (const { view, gaveUp } of stays) {
    if (gaveUp !== null) votesNs.set(view, [...(votesNs.get(view) ?? []), gaveUp.atNs]);
  }
  const least = new Map<string, number>();
  /** A node need not wait again for a leader whose last view came to nothing. */
  const silent = new Set<string>();
  for (const stay of stays) {
    const { node, leader, began, view, gaveUp, linkLostNs, cameToBlock } = stay;
    const link = `${node} ${leader}`;
    const maySuspect = linkLostNs !== null || stay.isUnlinked || silent.has(link);
    if (cameToBlock) silent.delete(link);
    else if (gaveUp !== null) silent.add(link);
    const leastMs = began === 'started' ? firstMs : (least.get(node) ?? firstMs);
    // Of its own vote and of those that came before it, at most as many as may be faulty are others'.
    const heard = (votesNs.get(view) ?? []).filter((atNs) => gaveUp !== null && atNs <= gaveUp.atNs).length;
    const isFirst = gaveUp !== null && gaveUp.why !== 'suspicion' && !maySuspect && heard <= tolerance + 1;
    // Whoever has just started gives up the view that it died in, without waiting for anybody.
    const isAtOnce =
      began === 'started' && gaveUp !== null && gaveUp.atNs - stay.enteredNs < (firstMs / (1 + DRIFT) - CLOCK_MS) * 1e6;
    const isTimeOut = !isAtOnce && (gaveUp?.why === 'timeout' || isFirst);
    yield { stay, leastMs, isTimeOut };
    if (isTimeOut) least.set(node, Math.min(leastMs * 2, firstMs * GREATEST));
    else least.set(node, cameToBlock ? Math.max(firstMs, leastMs / 2) : leastMs);
  }
}
