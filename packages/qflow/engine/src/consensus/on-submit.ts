import type { NodeIndex } from '@qflow/ports';
import { holdForPeers } from './forward.ts';
import { requestKey } from './mempool.ts';
import { fillIn } from './on-outline.ts';
import type { Core } from './state.ts';
import { badMessage } from './trace.ts';

/** A request of a client of this node: kept until it is final, and told to every node, since any may lead next. */
export function onSubmit<State>(core: Core<State>, request: Uint8Array): void {
  if (accept(core, request, true)) {
    holdForPeers(core, request);
  }
}

export function onForwarded<State>(core: Core<State>, from: NodeIndex, requests: readonly Uint8Array[]): void {
  for (const request of requests) {
    const isKnown = core.mempool.has(requestKey(core.crypto.hash, request));
    if (!isKnown && !accept(core, request, false) && core.application.isForged(request)) {
      badMessage(core, from, 'a request that its client did not sign');
    }
  }
}

function accept<State>(core: Core<State>, request: Uint8Array, own: boolean): boolean {
  const state = core.head.executed?.state;
  if (core.outlined.size > 0) {
    fillIn(core, requestKey(core.crypto.hash, request), request);
  }
  if (core.mempool.isFullFor(own) || state === undefined || request.length > core.configuration.limits.requestBytes) {
    return false;
  }
  const key = requestKey(core.crypto.hash, request);
  if (core.mempool.has(key) || !core.application.admits(state, core.view, request)) {
    return false;
  }
  core.mempool.add(key, request, own);
  core.requestCameMs = core.nowMs;
  core.proposalDue = true;
  core.changed = true;
  return true;
}
