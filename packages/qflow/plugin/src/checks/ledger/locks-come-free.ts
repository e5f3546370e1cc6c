import { type Checker, fail, inconclusive, operations, pass } from '@qflow/checkers';
import { MISMATCH } from '@qflow/core';

/**
 * Reads operations `guarded-write`, refused as a mismatch where another took the lock before its holder wrote: without
 * one such, no lock was ever left behind.
 */
export function locksComeFree({ withinMs }: { readonly withinMs: number }): Checker {
  return {
    name: 'locks-come-free',
    meaning: "Whatever becomes of a lock's holder, another client writes under the lock within the bound.",
    category: 'liveness',
    timing: true,

    check(history) {
      const tenures = operations(history).filter(({ f }) => f === 'guarded-write');
      const overtaken = tenures.filter(({ completion }) => completion?.error === MISMATCH).length;
      let longestMs = 0;

      for (const lock of new Set(tenures.map(({ key }) => key))) {
        const ofLock = tenures.filter(({ key }) => key === lock);
        const writes = ofLock
          .filter(({ outcome }) => outcome === 'ok')
          .sort((one, other) => one.completedAt - other.completedAt);
        const last = ofLock
          .map(({ invocation, completion }) => completion ?? invocation)
          .reduce((latest, event) => (event.time > latest.time ? event : latest));

        for (const { invocation, invokedAt } of ofLock) {
          const until = writes.find(({ completedAt }) => completedAt > invokedAt)?.completion ?? last;
          const waitedMs = (until.time - invocation.time) / 1e6;
          longestMs = Math.max(longestMs, waitedMs);
          if (waitedMs <= withinMs) continue;
          return fail(`nobody wrote under lock ${lock} for ${waitedMs.toFixed(0)} ms, allowed are ${withinMs} ms`, [
            { ...invocation },
            { ...until },
          ]);
        }
      }
      return overtaken > 0
        ? pass([{ overtaken, longestMs, withinMs }])
        : inconclusive('no lock was taken from its holder');
    },
  };
}
