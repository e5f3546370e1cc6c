import type { Interval } from '../../metrics/measured.ts';
import { lengthOf } from '../../metrics/outages.ts';
import type { MissedRecovery, Stage } from '../stage.ts';
import { lastRemovalMs, missedBy, runMs, type Service } from './steady-service.ts';

const POLL_MS = 50;
/** To look costs the nodes work: whatever takes long is looked at less often, to within this share of the time that it takes. */
const LOOKED_AT_WITHIN = 0.05;
/** One look at the nodes may fail by chance, so only a state that lasts so long is dated back to the fault. */
const LASTING_MS = 1_000;

/**
 * The clock of one recovery, which runs from the removal of the last fault through a series of steps.
 *
 * Service is steady from 2 s on, and the run needs until 7 s to be sure of that. If every node then reports its state, the recovery
 * has taken 2 s. If one does so only at 9 s, it has taken 9 s.
 */
export class Steps {
  /** The removal, in milliseconds since the run's start. */
  readonly fromMs: number;
  tookMs = 0;
  /** The first step that was missed. Later ones are not waited for. */
  missed: MissedRecovery | null = null;
  readonly #stage: Stage;
  readonly #reachedAfterMs: Record<string, number> = {};

  constructor(stage: Stage) {
    this.#stage = stage;
    this.fromMs = lastRemovalMs(stage);
  }

  /** The rest of the bound. */
  get leftMs(): number {
    return this.#stage.experiment.recovery.withinMs - this.tookMs;
  }

  get interval(): Interval {
    const isOver = this.missed === null || this.missed.tookMs !== undefined;
    return { fromMs: this.fromMs, toMs: this.fromMs + this.tookMs, isOver };
  }

  /** Takes the outcome of a step that was timed elsewhere. */
  take(step: string, found: Service): void {
    if ('missing' in found) {
      this.missed = found;
      this.tookMs = lengthOf(this.#stage.recoveries.get(this.fromMs)!);
    } else {
      this.tookMs = found.afterMs;
      this.#reachedAfterMs[step] = found.afterMs;
    }
  }

  /**
   * Polls until nothing is lacking.
   * @param since the cause of a lack. One from the fault has lasted since the removal. One from the load adds only the time of this wait.
   */
  async reach(step: string, since: 'the fault' | 'the load', lacks: () => Promise<string | null>): Promise<void> {
    const [beforeMs, startMs] = [this.tookMs, runMs(this.#stage)];
    while (this.missed === null) {
      const waitedMs = runMs(this.#stage) - startMs;
      const isDatedBack = since === 'the fault' && waitedMs >= LASTING_MS;
      this.tookMs = waitedMs + (isDatedBack ? startMs - this.fromMs : beforeMs);
      const lack = await lacks();
      if (lack === null && this.leftMs >= 0) return this.take(step, { afterMs: this.tookMs });
      if (lack === null) this.miss('it was not as before', { tookMs: this.tookMs });
      else if (this.leftMs < 0) this.miss(lack);
      else await this.pause();
    }
  }

  miss(missing: string, more: Partial<MissedRecovery> = {}): void {
    const missed = missedBy(missing, this.#stage.experiment.recovery);
    this.missed = { ...missed, reachedAfterMs: this.#reachedAfterMs, ...more };
  }

  pause(): Promise<void> {
    const { cluster, cut } = this.#stage;
    return cluster.clock.sleep(Math.max(POLL_MS, this.tookMs * LOOKED_AT_WITHIN), cut.signal);
  }

  /** Enters the last recovery of the run into the stage. An earlier one that was missed stands. */
  record(): void {
    const stage = this.#stage;
    stage.recoveries.set(this.fromMs, this.interval);
    const tookMs = Math.max(...[...stage.recoveries.values()].map(lengthOf));
    stage.recovery ??= this.missed ?? { isRecovered: true, tookMs, reachedAfterMs: this.#reachedAfterMs };
  }
}
