import type { NodeIndex } from '@qflow/ports';
import { leaderOf } from './leader-schedule.ts';
import { calmBlockMs } from './pace.ts';
import type { Core } from './state.ts';
import { smallRequestBytes } from './traffic.ts';

// A message costs both ends more than the requests in it. So a node forwards its clients' requests together: to an idle leader once
// the clients that it just answered are back, and to the other peers with its next vote. A timer bounds both waits.

/** The leader gets what waits at each tick, and all peers after so many: only then do they begin to wait for the leader. */
const mostTicks = 4;

const tickMs = <State>(core: Core<State>): number =>
  Math.floor(Math.min(calmBlockMs(core) / 2, core.configuration.timing.viewTimeoutMs / 4 / mostTicks));

export function holdForPeers<State>(core: Core<State>, request: Uint8Array): void {
  core.returningClients = Math.max(0, core.returningClients - 1);
  core.unsent ??= { requests: [], bytes: 0, ticks: 0, sentTo: [] };
  core.unsent.requests.push(request);
  core.unsent.bytes += request.length;
  if (tickMs(core) === 0 || core.unsent.bytes > smallRequestBytes / 2) {
    forwardToAll(core);
  } else if (core.unsent.requests.length === 1) {
    core.effects.push({ type: 'set-timer', timer: 'forward', delayMs: tickMs(core) });
  }
}

export function forwardIfClientsAreBack<State>(core: Core<State>): void {
  if (core.returningClients === 0) {
    forwardToLeader(core);
  }
}

export function onForwardDue<State>(core: Core<State>): void {
  if (core.unsent === null) {
    return;
  }
  core.unsent.ticks += 1;
  if (core.unsent.ticks < mostTicks) {
    forwardToLeader(core);
    core.effects.push({ type: 'set-timer', timer: 'forward', delayMs: tickMs(core) });
  } else {
    // Whoever is not back by now is not waited for again.
    core.returningClients = 0;
    forwardToAll(core);
  }
}

export function forwardToAll<State>(core: Core<State>): void {
  const { unsent, configuration } = core;
  if (unsent === null) {
    return;
  }
  forwardToLeader(core);
  const { requests, sentTo } = unsent;
  const to: NodeIndex[] = [];
  for (let peer = 0; peer < configuration.validators; peer += 1) {
    if (peer !== configuration.self && sentTo[peer] !== requests.length) {
      to.push(peer);
    }
  }
  core.unsent = null;
  core.effects.push({ type: 'forward', to, requests, isAwaited: false }, { type: 'cancel-timer', timer: 'forward' });
}

function forwardToLeader<State>(core: Core<State>): void {
  const { unsent } = core;
  if (unsent === null || isBlockUnderWay(core)) {
    return;
  }
  const leader = leaderOf(core.schedule, core.view);
  const sent = unsent.sentTo[leader] ?? 0;
  if (leader !== core.configuration.self && sent < unsent.requests.length) {
    unsent.sentTo[leader] = unsent.requests.length;
    core.effects.push({ type: 'forward', to: [leader], requests: unsent.requests.slice(sent), isAwaited: true });
  }
}

const isBlockUnderWay = <State>(core: Core<State>): boolean =>
  (core.rounds.get(core.view)?.proposals.size ?? 0) > 0 || core.view > core.head.sealed.header.view + 1;
