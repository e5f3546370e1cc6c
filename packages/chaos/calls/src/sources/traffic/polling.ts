import { isJob } from '../../instruments/harness/profile.ts';
import type { Call } from '../../instruments/trace/call.ts';

/** Follows the reads that a test sends after a write. A job that writes meanwhile is one that the test waits for. */
export class Polling {
  /** By the place of each such write: the longest silence of its job. */
  readonly silencesMs = new Map<number, number>();
  readonly #withinMs: number;
  #write: { readonly place: number; readonly recordedMs: number; activeMs: number } | undefined;
  /** The addresses that have been read since, without any write. */
  readonly #polled = new Set<string>();

  /** @param withinMs a later call is no part of a job */
  constructor(withinMs: number) {
    this.#withinMs = withinMs;
  }

  /** @param activeMs the time of its last call @param recordedMs the recording has waited for its jobs until then */
  afterWrite(place: number, activeMs: number, recordedMs: number): void {
    this.#write = { place, activeMs, recordedMs };
    this.#polled.clear();
  }

  /** @param trace the calls since the request before this read */
  beforeRead(trace: readonly Call[]): void {
    const write = this.#write;
    for (const { endNs } of trace.filter(isJob)) {
      const endMs = endNs! / 1e6;
      if (write === undefined || endMs < write.recordedMs || endMs > write.recordedMs + this.#withinMs) continue;
      this.silencesMs.set(write.place, Math.max(this.silencesMs.get(write.place) ?? 0, endMs - write.activeMs));
      write.activeMs = endMs;
    }
  }

  /**
   * A job may write just while a poll runs, and would make a write endpoint of it. A poll that asks another service may well store
   * the answer itself.
   */
  callsOfRead(address: string, trace: readonly Call[]): readonly Call[] {
    const isPoll =
      this.#write !== undefined &&
      this.#polled.has(address) &&
      !trace.some(({ http, isDurable }) => http && !isDurable);
    const calls = trace.map((call) =>
      isPoll && (call.isDurable || call.kind === 'write') ? { ...call, isOfJob: true } : call,
    );
    if (!trace.some(({ isDurable, kind, mayWrite }) => isDurable || kind === 'write' || mayWrite))
      this.#polled.add(address);
    this.beforeRead(calls);
    return calls;
  }
}
