import type { RunClock } from '../../cluster/cluster.ts';
import type { Injection } from './injection.ts';

/** The points at which a timeline waits for the system. Both waits are bounded. */
export interface Pace {
  /** Resolves when the other nodes have taken over from the victims. */
  failover(injection: Injection): Promise<void>;
  /** Resolves when the system acknowledges a write. */
  service(): Promise<void>;
}

interface Begun {
  /** Planned end, in milliseconds of the timeline. */
  readonly endsAtMs: number;
  readonly over: Promise<void>;
}

/** So much of the planned gap between two faults is kept for serving, however late the system is back. */
const LONGEST_GAP_MS = 1_000;

/**
 * The clock of a timeline that waits for the system: it stands still during a failover, and until the system is back from
 * a fault that has ended. Otherwise the outages of successive faults would add up, and count against the first.
 */
export class PacedClock {
  readonly #clock: RunClock;
  readonly #pace: Pace;
  #startMs: number;
  #running: Begun[] = [];
  /** Resolves with the time that the failover in progress has taken. */
  #hold: Promise<number> | null = null;

  constructor(clock: RunClock, pace: Pace) {
    this.#clock = clock;
    this.#pace = pace;
    this.#startMs = this.#nowMs;
  }

  /** @param run injects the fault, awaits `hold`, and removes the fault when its time is over */
  follow(injection: Injection, run: (hold: () => Promise<void>) => Promise<void>): Promise<void> {
    const { entry, atMs, lastsMs, leftOut } = injection.opportunity;
    let release = (_heldMs: number): void => undefined;
    if (entry.awaitsFailover === true) {
      this.#hold = new Promise((resolve) => {
        release = resolve;
      });
    }
    const over = run(async () => {
      const fromMs = this.#nowMs;
      if (entry.awaitsFailover === true && injection.proof.proved) await this.#pace.failover(injection);
      release(this.#nowMs - fromMs);
    }).finally(() => release(0));
    if (leftOut === null) this.#running.push({ endsAtMs: atMs + (lastsMs ?? Infinity), over });
    return over;
  }

  /** Resolves when the timeline has reached this moment. Rejects when the run is cut short. */
  async reach(atMs: number, signal: AbortSignal): Promise<void> {
    this.#startMs += (await this.#hold) ?? 0;
    this.#hold = null;
    const ended = this.#running.filter(({ endsAtMs }) => endsAtMs <= atMs);
    this.#running = this.#running.filter((fault) => !ended.includes(fault));
    if (ended.length > 0 && this.#running.length === 0) {
      await Promise.all(ended.map(({ over }) => over));
      await this.#pace.service();
      const gapMs = Math.min(LONGEST_GAP_MS, ...ended.map(({ endsAtMs }) => atMs - endsAtMs));
      this.#startMs = Math.max(this.#startMs, this.#nowMs + gapMs - atMs);
    }
    const earlyMs = this.#startMs + atMs - this.#nowMs;
    if (earlyMs > 0) await this.#clock.sleep(earlyMs, signal);
  }

  get #nowMs(): number {
    return this.#clock.nowNs() / 1e6;
  }
}
