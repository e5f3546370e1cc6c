import { hasVerdict } from '@qflow/core';
import type { TimeLimit } from '../plan/selection.ts';
import type { Coverage } from './coverage.ts';

/** For the search for late writes, the end of the deployment, and the reports. */
const RESERVE = { ms: 10_000, mostShare: 0.2 };

/** The fixes of one path get the time of so many cases, or else this time. */
const ROOM_FOR_FIXES = { cases: 8, mostMs: 30_000 };

/** The end of the time for the paths of one source. */
export class Deadline {
  /** The time was over before the first case. */
  readonly wasOverAtStart: boolean;
  readonly #clock: { readonly nowMs: number };
  readonly #coverage: Pick<Coverage, 'results'>;
  readonly #endMs: number;
  readonly #isStrict: boolean;
  readonly #longestMs = { plan: 0, case: 0, lines: 0 };

  constructor(
    clock: { readonly nowMs: number },
    coverage: Pick<Coverage, 'results'>,
    { budgetMs, isStrict = false }: Pick<TimeLimit, 'budgetMs' | 'isStrict'>,
  ) {
    const ms = budgetMs();
    this.#clock = clock;
    this.#coverage = coverage;
    this.#isStrict = isStrict;
    this.#endMs = clock.nowMs + ms - (isStrict ? Math.min(RESERVE.ms, RESERVE.mostShare * ms) : 0);
    this.wasOverAtStart = ms <= 0;
  }

  get leftMs(): number {
    return this.#endMs - this.#clock.nowMs;
  }

  /** No further path begins. Never before the first case, since a run without one says nothing. */
  get isOver(): boolean {
    const { plan, case: one, lines } = this.#longestMs;
    const neededMs = this.#isStrict ? Math.max(plan, one + lines) : 0;
    return this.#clock.nowMs + neededMs > this.#endMs && this.#coverage.results.some(({ cases }) => cases > 0);
  }

  /**
   * No further case of the present path begins.
   * @param hasEnough its cases so far would do for the only verdict of the run
   * @param hasFailures they leave room for their fixes
   */
  cuts(hasEnough: boolean, hasFailures = false): boolean {
    if (!this.#isStrict) return false;
    if (hasFailures && this.leftMs < this.#roomMs) return true;
    return this.isOver && (hasEnough || this.#coverage.results.some(hasVerdict));
  }

  /** Gives the test whether a further repair may be tried. A failure of the very last case still gets its room. */
  beginFixes(): () => boolean {
    const endMs = Math.max(this.#endMs, this.#clock.nowMs + this.#roomMs);
    return () => !this.#isStrict || this.#clock.nowMs < endMs;
  }

  get #roomMs(): number {
    return Math.min(ROOM_FOR_FIXES.mostMs, ROOM_FOR_FIXES.cases * this.#longestMs.case);
  }

  /** A step cannot be interrupted, so the next one begins only if the longest so far would still fit. */
  async measure<Result>(step: 'plan' | 'case' | 'lines', work: () => Promise<Result>): Promise<Result> {
    const fromMs = this.#clock.nowMs;
    return work().finally(() => {
      this.#longestMs[step] = Math.max(this.#longestMs[step], this.#clock.nowMs - fromMs);
    });
  }
}
