import type { NodeIndex } from '@qflow/ports';
import { onSyncTick } from '../sync/sync.ts';
import { nullify } from './cast-vote.ts';
import { leaderOf } from './leader-schedule.ts';
import { wantAgain } from './on-blocks.ts';
import { ownStatus } from './on-status.ts';
import { forgetOutlined } from './outlined.ts';
import { hasWork } from './pending-work.ts';
import type { Core } from './state.ts';

/** How often a node asks peers whether they have the last block, before it leaves that to their next connection. */
export const greatestSettling = 5;

/** The leader had its time: give the view up, and the next one more time. */
export function onViewTimeout<State>(core: Core<State>): void {
  core.viewTimer = null;
  const leader = leaderOf(core.schedule, core.view);
  const connected = leader === core.configuration.self || core.connected.has(leader);
  if (hasWork(core) && core.rules.givesUp({ connected })) {
    if (core.rules.timeoutGrows) {
      core.currentTimeoutMs = Math.min(core.configuration.timing.greatestViewTimeoutMs, core.currentTimeoutMs * 2);
    }
    core.silentLeaders.add(leader);
    nullify(core, 'timeout');
  }
}

/** Says again what is not final yet, since any message may have been lost. */
export function onResend<State>(core: Core<State>): void {
  core.resendTimer = false;
  onSyncTick(core);
  const { head, view } = core;
  const state = head.executed?.state;
  const hasMoved = core.lastTick.view !== view || core.lastTick.headView !== head.sealed.header.view;
  if (state !== undefined && hasMoved) {
    core.mempool.keepOnly(({ bytes }) => core.application.admits(state, view, bytes));
  }
  forgetOutlined(core);
  core.mayProposeEmpty = true;
  core.proposalDue = true;
  core.changed = true;

  if (hasWork(core) || wantsReports(core)) {
    resendWork(core);
  } else {
    askBehind(core);
  }
  core.lastTick = { view, headView: head.sealed.header.view };
}

function resendWork<State>(core: Core<State>): void {
  const hasStalled = core.lastTick.headView === core.head.sealed.header.view;
  if (hasStalled || wantsReports(core)) {
    const question = core.observing === null ? 0 : core.question;
    core.effects.push({ type: 'broadcast', message: ownStatus(core, question, 0) });
  }
  const requests = core.mempool.tick();
  if (requests.length > 0) {
    core.effects.push({ type: 'broadcast', message: { type: 'submit', requests } });
  }
  wantAgain(core);
}

/** Not while blocks follow each other, with moments of nothing to do in between: the next one tells of those before it. */
function askBehind<State>(core: Core<State>): void {
  if (core.lastTick.headView !== core.head.sealed.header.view || !isAnyBehind(core)) {
    return;
  }
  core.settling += 1;
  for (const to of core.connected) {
    if (isBehind(core, to)) {
      core.effects.push({ type: 'send', to, message: ownStatus(core, core.question, 0) });
    }
  }
}

/** Whether a connected peer has not said that it has the last block. */
export function isAnyBehind<State>(core: Core<State>): boolean {
  for (const peer of core.connected) {
    if (isBehind(core, peer)) {
      return true;
    }
  }
  return false;
}

const isBehind = <State>(core: Core<State>, peer: NodeIndex): boolean =>
  (core.peerFinalized[peer] ?? 0) < core.head.sealed.header.view;

export const wantsReports = <State>(core: Core<State>): boolean =>
  core.observing !== null && core.observing.untilView === null && core.connected.size > 0;
