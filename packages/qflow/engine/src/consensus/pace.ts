import type { Core } from './state.ts';

/** Of those whom a block answered or left waiting, so many are there again before the next one is worth what it costs. */
const returningShare = 0.95;

/**
 * Clients that ask at their own pace miss each block, however long it waited: to gather them only makes them late. So where block
 * after block leaves this share of the requests waiting, nodes try it only with a few blocks of every so many.
 */
const missing = { share: 0.1, tries: 4, every: 32 } as const;

/** A block with so many requests has become final. */
export function expectClients<State>(core: Core<State>, answered: number): void {
  core.expectedRequests = core.mempool.size + answered;
  core.missedBlocks = core.mempool.size > missing.share * core.expectedRequests ? core.missedBlocks + 1 : 0;
}

/**
 * Whether it is too soon for another block. The timer brings this node back when it no longer is.
 * @param isAgain whether there was one in this view, which no sound rule allows
 */
export function waitsForMore<State>(core: Core<State>, isAgain: boolean): boolean {
  if (core.viewBegan !== 'notarized' && !isAgain) {
    return false;
  }
  const leftMs = dueMs(core, isAgain) - core.nowMs;
  if (leftMs <= 0 || core.mempool.size >= core.configuration.limits.requestsPerBlock) {
    return false;
  }
  if (!core.blockTimer) {
    core.blockTimer = true;
    // Whole milliseconds: a fraction of one could be rounded away, and the timer come back at the same instant for ever.
    core.effects.push({ type: 'set-timer', timer: 'block', delayMs: Math.ceil(leftMs) });
  }
  return true;
}

/** When the next block is due after one that was notarized. */
function dueMs<State>(core: Core<State>, isAgain: boolean): number {
  const { blockIntervalMs, restMs = 0, viewTimeoutMs } = core.configuration.timing;
  if (blockIntervalMs === 0) {
    return Number.NEGATIVE_INFINITY;
  }
  // Well within the others' timeout.
  const sinceProposal = (ms: number): number => core.proposalTakenMs + Math.min(ms, viewTimeoutMs / 4);
  if (isAgain || core.view > core.head.sealed.header.view + 1) {
    // Two blocks under way take longer than one after the other. Where one is late, the next may bring it on.
    return sinceProposal(Math.max(blockIntervalMs, restMs, 2 * core.finalAfterMs));
  }
  const areBack = core.mempool.size >= returningShare * core.expectedRequests;
  return Math.max(areBack ? 0 : givesUpOnClientsMs(core), sinceProposal(restMs));
}

/**
 * Clients that wait for each answer ask again right after it. Without a moment for them they would fall into two groups that take
 * turns, with twice the blocks. Many clients take longer than a block, so the moment begins anew with each request.
 */
function givesUpOnClientsMs<State>(core: Core<State>): number {
  const { finalAfterMs, finalizedMs, requestCameMs, waited, view } = core;
  const { blockIntervalMs, viewTimeoutMs } = core.configuration.timing;
  const momentMs = Math.min(2 * finalAfterMs, Math.max(blockIntervalMs, finalAfterMs), viewTimeoutMs / 4);
  // The block has to be final well before the others give the view up.
  const inTimeMs = (waited.view === view ? waited.sinceMs : finalizedMs) + 0.75 * viewTimeoutMs - finalAfterMs;
  return Math.max(
    finalizedMs + momentMs,
    Math.min(requestCameMs + momentMs, finalizedMs + 3 * calmBlockMs(core), inTimeMs),
  );
}

/**
 * What a block takes while all is well, as a measure for waits that only save work; else 0. Under faults a view needs its timeout
 * for messages that are sent again, and one late block says nothing of the next.
 */
export function calmBlockMs<State>(core: Core<State>): number {
  const { validators, timing } = core.configuration;
  const isCalm = core.connected.size === validators - 1 && core.currentTimeoutMs <= timing.viewTimeoutMs;
  const isWorthIt = core.missedBlocks % missing.every < missing.tries;
  return isCalm && isWorthIt ? Math.min(core.finalAfterMs, core.earlierFinalAfterMs) : 0;
}

export function onBlockDue<State>(core: Core<State>): void {
  core.blockTimer = false;
  core.proposalDue = true;
  core.changed = true;
}
