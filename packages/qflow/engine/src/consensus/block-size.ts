import type { Core } from './state.ts';

/**
 * Where executing a block took longer than half of a view's first timeout, the next own block has as many requests as
 * would not have; else twice as many as the last one. Without that a few hundred requests that take long, such as events for
 * which a thousand executions wait, would make one block that no leader ever gets done in time, and the next leader would
 * make the same one.
 * @param tookMs the step that has executed `core.executedRequests`
 */
export function fitBlocks<State>(core: Core<State>, tookMs: number): void {
  const { limits, timing } = core.configuration;
  const allowedMs = timing.viewTimeoutMs / 2;
  if (core.executedRequests > 0) {
    const fitting =
      tookMs <= allowedMs ? 2 * core.blockRequests : Math.floor((core.executedRequests * allowedMs) / tookMs);
    core.blockRequests = Math.max(1, Math.min(fitting, limits.requestsPerBlock));
  }
}
