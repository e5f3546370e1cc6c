import type { NodeIndex } from '@qflow/ports';
import type { ViewBegan } from '../rules.ts';
import { blockCertificate } from './justify.ts';
import { isSuspended, leaderOf } from './leader-schedule.ts';
import { dropPassedProposals } from './spare-memory.ts';
import type { Core } from './state.ts';
import { trace } from './trace.ts';

/** Enters the view after the highest one that a certificate ended. */
export function enterReachedView<State>(core: Core<State>): void {
  if (core.reached <= core.view) {
    return;
  }
  const left = core.view;
  const from = leaderOf(core.schedule, left);
  const why = core.rounds.get(left)?.whyNullified ?? null;

  core.viewBegan = howViewBegan(core, left);
  core.view = core.reached;
  core.proposalDue = true;
  core.mayProposeEmpty = false;
  core.changed = true;
  if (core.viewBegan === 'notarized') {
    shrinkTimeout(core, left);
    // Its block has reached a quorum, so only its link to this node was slow.
    core.silentLeaders.delete(from);
  }

  dropPassedProposals(core);

  const { view } = core;
  const leader = leaderOf(core.schedule, view);
  tracePassedOver(core);
  if (core.viewBegan === 'nullified') {
    trace(core, 'view-change', { view, from, to: leader, why: why ?? 'timeout' });
  }
  trace(core, 'view-entered', { view, leader, why: core.viewBegan });
}

/**
 * A shorter timeout after a view that would have come to its block with half of it and time to spare. Any sooner, most nodes
 * of a slow network would again and again give views up that only take their time, and nothing would be final.
 */
function shrinkTimeout<State>(core: Core<State>, left: number): void {
  const { waited, nowMs, currentTimeoutMs, configuration } = core;
  const tookMs = waited.view === left ? nowMs - waited.sinceMs : 0;
  if (tookMs <= currentTimeoutMs / 4) {
    core.currentTimeoutMs = Math.max(configuration.timing.viewTimeoutMs, currentTimeoutMs / 2);
  }
}

function howViewBegan<State>(core: Core<State>, left: number): ViewBegan {
  if (core.reached > left + 1) {
    return 'synced';
  }
  const isFinal = core.head.sealed.header.view >= left;
  return isFinal || blockCertificate(core, left) !== null ? 'notarized' : 'nullified';
}

function tracePassedOver<State>(core: Core<State>): void {
  const { view, schedule } = core;
  const now: NodeIndex[] = [];
  for (let leader = 0; leader < schedule.validators; leader += 1) {
    if (isSuspended(schedule, leader, view)) {
      now.push(leader);
    }
  }
  for (const leader of now) {
    if (!core.passedOver.includes(leader)) {
      trace(core, 'leader-skipped', { leader, view });
    }
  }
  for (const leader of core.passedOver) {
    if (!now.includes(leader)) {
      trace(core, 'leader-returned', { leader, view });
    }
  }
  core.passedOver = now;
}
