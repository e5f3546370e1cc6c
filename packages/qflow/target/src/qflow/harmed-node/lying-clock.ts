import type { ClockSkew } from '@qflow/core';
import type { Clock } from '@qflow/ports';

/** The clock of a node, which may be made wrong. Measured time never goes back, whatever is done to it. */
export interface LyingClock {
  readonly clock: Clock;
  /** From now on it is so wrong; null: its calendar and its pace are right again. */
  skew(skew: ClockSkew | null): void;
}

const right: ClockSkew = { aheadMs: 0, rate: 1 };

export function lyingClock(honest: Clock): LyingClock {
  let present = right;
  /** When the present pace began, in true time and as counted here. */
  let trueBaseMs = honest.monotonicMs();
  let countedBaseMs = trueBaseMs;
  const monotonicMs = (): number => countedBaseMs + (honest.monotonicMs() - trueBaseMs) * present.rate;

  return {
    clock: {
      monotonicMs,
      // What it has counted too much or too little since it became wrong shows in the calendar, too.
      calendarMs: () =>
        honest.calendarMs() + present.aheadMs + (honest.monotonicMs() - trueBaseMs) * (present.rate - 1),
      after: (delayMs, action) => honest.after(delayMs / present.rate, action),
    },
    skew(wanted) {
      countedBaseMs = monotonicMs();
      trueBaseMs = honest.monotonicMs();
      present = wanted ?? right;
    },
  };
}
