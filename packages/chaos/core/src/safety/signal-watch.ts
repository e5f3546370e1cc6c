import { bounded, messageOf } from '../cluster/bounded.ts';
import type { StopCondition } from '../experiment/stop-condition.ts';
import { violationOf } from './judge-stop-condition.ts';
import { JUDGED_WITHIN_MS, type MonitorOptions, monitor, StoppedForSafety } from './monitor.ts';
import { type Budget, type BudgetAccount, isSignal } from './production.ts';

/** After a stop, breached signals are charged to the budget for at most this long. */
const AFTERMATH_MS = 15_000;
const POLL_MS = 500;

/**
 * Watches the stop conditions of one experiment in production, also between and after its faults. Each second in which a
 * signal is out of bounds is charged to the budget.
 */
export class SignalWatch {
  readonly #options: MonitorOptions;
  readonly #budget: Budget;
  readonly #breached = new Set<StopCondition>();
  readonly #ended = new AbortController();
  #account: BudgetAccount | undefined;
  #left = 0;
  #badMs = 0;
  #startMs = 0;
  #readAtMs = 0;

  constructor(options: MonitorOptions, budget: Budget) {
    this.#options = options;
    this.#budget = budget;
  }

  get badSeconds(): number {
    return Math.ceil(this.#badMs / 1_000);
  }

  /** Begins to watch, if there is budget left and every signal holds. @throws StoppedForSafety */
  async begin(): Promise<void> {
    this.#left = this.#budget.limit - withBudget(() => this.#budget.spent());
    if (this.#left <= 0) throw this.#budgetSpent();
    const violations = await Promise.all(this.#signals().map((signal) => this.#read(signal).catch(messageOf)));
    const violation = violations.find((found) => found !== null);
    if (violation !== undefined) throw new StoppedForSafety(`no steady state before the first fault: ${violation}`);

    this.#account = withBudget(() => this.#budget.open());
    this.#startMs = this.#nowMs();
    void monitor(
      { ...this.#options, onReading: (condition, holds) => this.#note(condition, holds) },
      this.#ended.signal,
    );
  }

  /** Waits `pauseMs`, and then until fresh readings of all signals hold. @throws the reason of `signal` */
  async hold(pauseMs: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options.cluster;
    await clock.sleep(pauseMs, signal);
    while (!(await this.#allHold())) await clock.sleep(POLL_MS, signal);
    signal.throwIfAborted();
  }

  /** Charges a breach that outlasts its fault, unless the user ends the run, and closes the account. Never throws. */
  async end(interruption?: AbortSignal): Promise<void> {
    this.#ended.abort();
    const endMs = this.#nowMs() + AFTERMATH_MS;
    while (this.#breached.size > 0 && this.#nowMs() < endMs && interruption?.aborted !== true) {
      if (!(await this.#allHold())) await this.#options.cluster.clock.sleep(POLL_MS);
    }
    try {
      this.#account?.close(this.badSeconds);
    } catch {
      // An account that stays open costs more, not less.
    }
  }

  async #allHold(): Promise<boolean> {
    await Promise.all(
      this.#signals().map(async (signal) => {
        try {
          this.#note(signal, (await this.#read(signal)) === null);
        } catch (thrown) {
          this.#options.onStop(new StoppedForSafety(messageOf(thrown)));
        }
      }),
    );
    return this.#breached.size === 0;
  }

  #note(condition: StopCondition, holds: boolean): void {
    if (!isSignal(condition)) return;
    const charged = this.badSeconds;
    const nowMs = this.#nowMs();
    if (this.#breached.size > 0) this.#badMs += nowMs - this.#readAtMs;
    // The first breach counts even if no reading follows it.
    else if (!holds) this.#badMs += 1;
    this.#readAtMs = nowMs;
    if (holds) this.#breached.delete(condition);
    else this.#breached.add(condition);
    if (this.badSeconds === charged) return;

    if (this.badSeconds >= this.#left) this.#options.onStop(this.#budgetSpent());
    try {
      this.#account?.record(this.badSeconds);
    } catch (thrown) {
      this.#options.onStop(budgetFailure(thrown));
    }
  }

  #read(signal: StopCondition): Promise<string | null> {
    return bounded(this.#options.cluster.clock, JUDGED_WITHIN_MS, `reading ${signal.stop}`, () =>
      violationOf(signal, { ...this.#options, startMs: this.#startMs, nowMs: this.#nowMs() }),
    );
  }

  #signals(): readonly StopCondition[] {
    return this.#options.conditions.filter(isSignal);
  }

  #nowMs(): number {
    return this.#options.cluster.clock.nowNs() / 1e6;
  }

  #budgetSpent(): StoppedForSafety {
    return new StoppedForSafety(
      `the budget of ${this.#budget.limit} bad seconds in 7 days is spent (safety.badSecondsPerWeek)`,
    );
  }
}

const budgetFailure = (thrown: unknown) => new StoppedForSafety(`the budget cannot be kept: ${messageOf(thrown)}`);

function withBudget<Value>(use: () => Value): Value {
  try {
    return use();
  } catch (thrown) {
    throw budgetFailure(thrown);
  }
}
