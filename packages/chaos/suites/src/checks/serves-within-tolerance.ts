import { type Checker, type Evidence, fail, inconclusive, operations, pass } from '@qflow/checkers';
import { harmWindows } from '@qflow/core';

export interface ServesWithinToleranceOptions {
  /** So many nodes may be harmed at once, and the others go on. */
  readonly tolerance: number;
  /** From the proof of the harm to the first success of an operation that was asked for after it. */
  readonly withinMs: number;
}

/**
 * After each harm that the system tolerates, the other nodes serve again within the bound.
 *
 * Windows that end before the bound without a success say nothing. Reads the fault events `proved` and `healed`, and the
 * phase `heal`.
 */
export function servesWithinTolerance({ tolerance, withinMs }: ServesWithinToleranceOptions): Checker {
  return {
    name: 'serves-within-tolerance',
    meaning: 'After each fault that the system tolerates, the other nodes serve again within the bound.',
    category: 'liveness',
    advice:
      'The remaining nodes did not serve in time, although the system should tolerate the fault (promises.failover). Check the election and heartbeat timeouts, and that the quorum size and replication factor allow for that many faulty nodes.',
    timing: true,
    promise: 'failover',
    relaxedTo: ({ failoverMs = 0 }) => servesWithinTolerance({ tolerance, withinMs: Math.max(withinMs, failoverMs) }),
    tolerating: (nodes) => servesWithinTolerance({ tolerance: nodes, withinMs }),

    check(history) {
      const served = operations(history)
        .filter(({ outcome }) => outcome === 'ok')
        .sort((one, other) => one.completion!.time - other.completion!.time);
      const measured: Evidence[] = [];
      let tooShort: string | null = null;

      for (const { faultEvent, harmed, fromIndex, fromNs, toNs } of harmWindows(history)) {
        if (harmed.size > tolerance) continue;
        const first = served.find(({ invocation }) => invocation.index > fromIndex);
        const tookMs = ((first?.completion?.time ?? Number.POSITIVE_INFINITY) - fromNs) / 1e6;
        const what = `with ${harmed.size} nodes down`;
        if (tookMs > withinMs && toNs - fromNs > withinMs * 1e6) {
          return fail(`${what} nothing was served for ${withinMs} ms`, [{ ...faultEvent }]);
        }
        if (tookMs * 1e6 > toNs - fromNs) tooShort ??= `${what} the time was too short to serve`;
        else measured.push({ harmed: harmed.size, servedAfterMs: tookMs, withinMs });
      }
      return measured.length > 0
        ? pass(measured)
        : inconclusive(tooShort ?? `never were ${tolerance} nodes or fewer faulty`);
    },
  };
}
