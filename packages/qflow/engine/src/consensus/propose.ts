import { castVote } from './cast-vote.ts';
import type { Applied, HeldBlock } from './chain.ts';
import { hex } from './digest.ts';
import { apply, stateAfter } from './execute.ts';
import { justifyParent, parentFor } from './justify.ts';
import { leaderOf } from './leader-schedule.ts';
import { requestKeys } from './mempool.ts';
import { storeBlock, want } from './on-blocks.ts';
import { waitsForMore } from './pace.ts';
import { isUnfinished } from './pending-work.ts';
import { seal } from './sealed-block.ts';
import { type Core, roundOf } from './state.ts';
import { trace } from './trace.ts';

/**
 * Proposes a block when this node leads the view: with what waits, or an empty one when an earlier block waits to
 * become final and needs another on top (soon after a view that was given up, else after a moment).
 */
export function propose<State>(core: Core<State>): void {
  if (!core.proposalDue || core.observing !== null || leaderOf(core.schedule, core.view) !== core.configuration.self) {
    return;
  }
  // Whoever proposes votes for it.
  const { notarize = null, nullify = null } = core.rounds.get(core.view)?.own ?? {};
  if (!core.rules.mayNotarize({ notarized: notarize !== null, nullified: nullify !== null })) {
    return;
  }
  const unfinished = isUnfinished(core);
  if ((core.mempool.size === 0 && !unfinished) || waitsForMore(core, notarize !== null)) {
    return;
  }
  const parent = chooseParent(core);
  const executed = parent === null ? null : stateAfter(core, parent, core.decidedBy);
  if (parent === null || executed === null) {
    return;
  }
  core.proposalDue = false;
  const requests = waitingAfter(core, parent, executed.state);
  const finishes = unfinished && (core.mayProposeEmpty || core.viewBegan !== 'notarized');
  if (requests.length > 0 || finishes) {
    proposeOn(core, parent, executed, requests);
  }
}

function chooseParent<State>(core: Core<State>): HeldBlock<State> | null {
  if (!core.rules.extendsNotarized(core.viewBegan)) {
    return core.head;
  }
  const parent = parentFor(core);
  if (parent !== null && 'fetch' in parent) {
    want(core, parent.fetch.digest, hex(parent.fetch.digest), null);
    return null;
  }
  return parent?.block ?? null;
}

/** Requests that neither the parent nor an unfinalized ancestor holds already. */
function waitingAfter<State>(core: Core<State>, parent: HeldBlock<State>, state: State): readonly Uint8Array[] {
  const under = new Set<string>();
  for (const held of core.chain.path(parent.sealed.key, core.head.sealed).blocks) {
    for (const key of requestKeys(core.crypto.hash, held)) {
      under.add(key);
    }
  }
  return core.mempool.take(
    core.blockRequests,
    ({ key, bytes }) => !under.has(key) && core.application.admits(state, core.view, bytes),
  );
}

function proposeOn<State>(
  core: Core<State>,
  parent: HeldBlock<State>,
  after: Applied<State>,
  requests: readonly Uint8Array[],
): void {
  const { view } = core;
  const position = {
    view,
    parentView: parent.sealed.header.view,
    height: parent.sealed.header.height + 1,
    proposer: core.configuration.self,
  };
  const executed = apply(core, after, position, requests);
  const { stateRoot, resultsRoot } = executed;
  const block = seal(core.crypto.hash, { parent: parent.sealed.digest, stateRoot, resultsRoot, ...position }, requests);
  const justify = justifyParent(core, parent, view);

  storeBlock(core, block);
  core.proposalTakenMs = core.nowMs;
  const held = core.chain.get(block.key);
  if (held !== undefined) {
    held.executed = executed;
  }
  trace(core, 'proposed', { view, height: position.height, digest: block.key, requests: requests.length });
  roundOf(core, view).proposals.set(position.proposer, {
    block,
    from: position.proposer,
    verdict: 'accepted',
    takenMs: core.nowMs,
  });
  const vote = castVote(core, 'notarize', view, block.digest);
  core.effects.push({ type: 'broadcast-proposal', message: { type: 'propose', block, vote, justify } });
}
