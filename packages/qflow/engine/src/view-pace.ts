/** So long a request that says nothing else waits for its place. */
const timeoutMs = 30_000;
/** What is looked back on. */
const windowMs = 1_000;
/** Fewer pass in that time only where nobody asks for anything. */
export const leastViews = 1_000;
/** More pass in no cluster. */
const mostViews = 10_000;

/** How fast views pass, so that what expires after a view can be given a time. */
export class ViewPace {
  #view = 0;
  #sinceMs = Number.NEGATIVE_INFINITY;
  #viewsPerMs = 0;

  /** This view is over now. */
  note(view: number, nowMs: number): void {
    const tookMs = nowMs - this.#sinceMs;
    if (tookMs >= windowMs) {
      this.#viewsPerMs = (view - this.#view) / tookMs;
      this.#view = view;
      this.#sinceMs = nowMs;
    }
  }

  /** So many views pass in half a minute. */
  halfMinute(): number {
    return Math.min(mostViews, Math.max(leastViews, Math.ceil(timeoutMs * this.#viewsPerMs)));
  }
}
