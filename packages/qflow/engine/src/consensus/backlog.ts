import type { Core } from './state.ts';

/** Clients that wait longer may have gone before their answer comes: all work would be done, and none of it serve anybody. */
const greatestWaitMs = 2_500;

/** Lower, since the forecast leaves out the time between blocks, and what peers have yet to forward. */
const greatestForeseenMs = 1_000;

/** Whether requests come faster than they are carried out, so that a new one would wait too long behind the others. */
export const isBehind = <State>(core: Core<State>): boolean =>
  hasKeptWaiting(core) || foreseenMs(core) > greatestForeseenMs;

const hasKeptWaiting = <State>({ waitedMs, mempool, head }: Core<State>): boolean =>
  waitedMs > greatestWaitMs && mempool.size > head.sealed.block.requests.length;

/**
 * What the full blocks take that wait already. Past waits alone tell it late: under five times the load that a cluster carries, the
 * last request before the first refusal would wait five times as long as any did.
 */
function foreseenMs<State>({ mempool, configuration, finalAfterMs, earlierFinalAfterMs }: Core<State>): number {
  // One late block says nothing of the next.
  return mempool.fullBlocks(configuration.limits.requestsPerBlock) * Math.min(finalAfterMs, earlierFinalAfterMs);
}
