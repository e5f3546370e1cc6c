import type { RunClock } from '../../cluster/cluster.ts';
import { plannedEndMs } from '../../experiment/schedule.ts';
import type { Injection } from './injection.ts';

/** The points at which a timeline waits for the system. All waits are bounded. */
export interface Pace {
  /** Resolves when the other nodes have taken over from the victims. */
  failover(injection: Injection): Promise<void>;
  /** Waits for the rest of the time in which the system surely reacts. @param hasMs the length of the fault without this wait */
  reaction(hasMs: number): Promise<void>;
  /** Resolves when every node serves. */
  service(): Promise<void>;
}

/** The waits of one fault, in the order in which the injector comes to them. */
export interface Waits {
  /** Tells that the fault has got its victims. */
  onAdmitted(): void;
  /** After its verification: for the reaction of the system. */
  forSystem(): Promise<void>;
  /** After its planned length: for as long as the timeline has stood still meanwhile. */
  forOthers(signal: AbortSignal): Promise<void>;
}

interface Begun {
  /** Planned end, in milliseconds of the timeline. */
  readonly endsAtMs: number;
  readonly over: Promise<void>;
  /** The waits of later faults that began while it was meant to last. Each resolves with its length. */
  readonly holds: Promise<number>[];
}

/** So much of the planned gap between two faults is kept for serving, however late the system is back. */
const LONGEST_GAP_MS = 500;

/**
 * The clock of a timeline that waits for the system. It stands still while a fault waits for its victims or for a reaction, and until
 * the system is back from a fault that has ended. Otherwise the outages of successive faults would add up, and count against the first.
 *
 * Links are slow from 0 to 5 s, the leader is killed at 1 s, and a follower is paused at 3 s. If the failover takes 10 s, the pause comes
 * at 13 s, and the links stay slow until 15 s. So faults that were meant to overlap still do.
 */
export class PacedClock {
  readonly #clock: RunClock;
  readonly #pace: Pace;
  #startMs: number;
  #running: Begun[] = [];
  /** Resolves with the time for which the last fault has held up the timeline. */
  #hold: Promise<number> | null = null;

  constructor(clock: RunClock, pace: Pace) {
    this.#clock = clock;
    this.#pace = pace;
    this.#startMs = this.#nowMs;
  }

  /** @param run injects the fault, and removes it when its time and its waits are over */
  follow(injection: Injection, run: (waits: Waits) => Promise<void>): Promise<void> {
    const { entry, atMs, lastsMs, leftOut } = injection.opportunity;
    const enclosing = this.#running.filter(({ endsAtMs }) => endsAtMs > atMs);
    const [admission, reaction] = [Promise.withResolvers<number>(), Promise.withResolvers<number>()];
    const holdsOthers = (hold: Promise<number>): void => {
      for (const { holds } of enclosing) holds.push(hold);
    };
    // A log line or a failpoint may need a later step of the timeline, which therefore goes on.
    if (entry.onLog === undefined && 'atMs' in entry.starts) holdsOthers(admission.promise);
    else admission.resolve(0);
    const awaitsSystem = entry.awaitsFailover === true || entry.outlastsFailover === true;
    if (!awaitsSystem) reaction.resolve(0);
    this.#hold = Promise.all([admission.promise, reaction.promise]).then(([first, second]) => first + second);

    const dueMs = this.#nowMs;
    const holds: Promise<number>[] = [];
    const over = run({
      onAdmitted: () => admission.resolve(this.#nowMs - dueMs),
      forSystem: async () => {
        if (!awaitsSystem || !injection.proof.proved) return reaction.resolve(0);
        holdsOthers(reaction.promise);
        const fromMs = this.#nowMs;
        if (entry.awaitsFailover === true) await this.#pace.failover(injection);
        if (entry.outlastsFailover === true) await this.#pace.reaction(this.#nowMs - fromMs + (lastsMs ?? 0));
        reaction.resolve(this.#nowMs - fromMs);
      },
      forOthers: async (signal) => {
        const plannedEndMs = this.#nowMs;
        let heldMs = 0;
        // Further holds may be added meanwhile.
        for (const hold of holds) {
          heldMs += await hold;
          await this.#sleepUntil(plannedEndMs + heldMs, signal);
        }
      },
    }).finally(() => {
      admission.resolve(this.#nowMs - dueMs);
      reaction.resolve(0);
    });
    if (leftOut === null) this.#running.push({ endsAtMs: plannedEndMs(injection.opportunity), over, holds });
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
    await this.#sleepUntil(this.#startMs + atMs, signal);
  }

  async #sleepUntil(timeMs: number, signal: AbortSignal): Promise<void> {
    const leftMs = timeMs - this.#nowMs;
    if (leftMs > 0) await this.#clock.sleep(leftMs, signal);
  }

  get #nowMs(): number {
    return this.#clock.nowNs() / 1e6;
  }
}
