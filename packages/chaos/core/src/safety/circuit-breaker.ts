import type { ExperimentResult } from '../result/result.ts';

/**
 * Opens over a run that goes wrong again and again, or that leaves something behind: nothing more is injected in it then.
 * It never closes by itself; the next run starts anew (after "Release It!", Michael Nygard: a breaker on the experiment).
 */
export class CircuitBreaker {
  readonly #afterAborts: number;
  readonly #isProduction: boolean;
  #aborts = 0;
  #reason: string | null = null;

  /** @param isProduction any experiment that does not pass opens it */
  constructor(afterAborts: number, isProduction = false) {
    this.#isProduction = isProduction;
    this.#afterAborts = afterAborts;
  }

  /** Why nothing more may be injected, or null. */
  get openSince(): string | null {
    return this.#reason;
  }

  /** Takes note of an experiment that was run. */
  note({ id, verdict, reason, residue }: Pick<ExperimentResult, 'id' | 'verdict' | 'reason' | 'residue'>): void {
    if (verdict === 'not-runnable' || this.#reason !== null) return;
    this.#aborts = verdict === 'aborted' ? this.#aborts + 1 : 0;
    const [left] = residue;
    if (left !== undefined) {
      this.#reason = `${id} left something behind: ${left.what}`;
    } else if (this.#isProduction && verdict !== 'pass') {
      this.#reason = `${id} did not pass, which ends a run in production`;
    } else if (this.#aborts >= this.#afterAborts) {
      const which = this.#aborts === 1 ? 'an experiment was' : `${this.#aborts} experiments in a row were`;
      this.#reason = `${which} aborted, the last one ${id}: ${reason}`;
    }
  }
}
