import { type Call, hasData, keyOf } from './call.ts';
import { gapsMsOf } from './timers.ts';

/** A call between two ticks is at most half a period from one of them. */
const OFF_SCHEDULE = 0.6;

/** The statements that both a timer and a request make, as with the `save` of a mapper. The request's would pass for noise. */
export class SharedCalls {
  readonly keys = new Set<string>();
  readonly #watched = new Map<string, { readonly gapMs: number; lastMs: number; wasInRequest: boolean }>();

  /** @param same the calls of one shape in a time without requests */
  watch(same: readonly Call[]): void {
    const last = same.at(-1)!;
    if (hasData(last) && !last.isBlocking && !same.some(({ isEmpty }) => isEmpty))
      this.#watched.set(keyOf(last), {
        gapMs: Math.min(...gapsMsOf(same)),
        lastMs: last.startNs / 1e6,
        wasInRequest: false,
      });
  }

  note(call: Call, isInRequest: boolean): void {
    const watched = this.#watched.get(keyOf(call));
    if (watched === undefined) return;
    const isEarly = call.startNs / 1e6 - watched.lastMs < OFF_SCHEDULE * watched.gapMs;
    if (isEarly && (isInRequest || watched.wasInRequest)) this.keys.add(keyOf(call));
    [watched.lastMs, watched.wasInRequest] = [call.startNs / 1e6, isInRequest];
  }
}
