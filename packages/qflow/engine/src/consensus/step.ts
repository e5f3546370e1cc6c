import type { NodeIndex } from '@qflow/ports';
import { dropBlocks } from '../sync/keep.ts';
import { onWantChunk, onWantManifest } from '../sync/serve.ts';
import { advanceSync, onChunk, onManifest, onNoSnapshot, onOffer, onSyncPeer } from '../sync/sync.ts';
import { finalizeNewlyNotarized } from './cast-vote.ts';
import type { Effect, Input } from './effects.ts';
import { enterReachedView } from './enter-view.ts';
import { finalizeDecided, releaseSpent } from './finalize.ts';
import { forwardIfClientsAreBack, forwardToAll, onForwardDue } from './forward.ts';
import type { Message } from './messages.ts';
import { causeViews, endObservation } from './observe.ts';
import { onBlocks, onWant } from './on-blocks.ts';
import { onCertificate } from './on-certificate.ts';
import { onHeard } from './on-heard.ts';
import { onOutline } from './on-outline.ts';
import { judgeProposal, onProposal } from './on-proposal.ts';
import { onStatus, ownStatus } from './on-status.ts';
import { onForwarded, onSubmit } from './on-submit.ts';
import { onResend, onViewTimeout } from './on-timeout.ts';
import { onVote } from './on-vote.ts';
import { onBlockDue } from './pace.ts';
import { propose } from './propose.ts';
import { noteReach } from './quorum-reachability.ts';
import { onStart } from './recover.ts';
import type { Core } from './state.ts';
import { suspect } from './suspect.ts';
import { setTimers } from './timers.ts';
import { trace } from './trace.ts';

/**
 * Simplex consensus (B. Chan and R. Pass, "Simplex Consensus: A Simple and Fast Consensus Protocol", TCC 2023), as a
 * synchronous step: first it takes in what happened, then it makes every move that has become possible.
 * `docs/inside/consensus.md` describes the protocol and where it differs from the paper.
 */
export function step<State>(core: Core<State>, nowMs: number, input: Input): readonly Effect<State>[] {
  if (core.halted !== null) {
    return [];
  }
  core.nowMs = nowMs;
  core.effects = [];
  core.executedRequests = 0;
  releaseSpent(core);
  takeIn(core, input);
  // Most votes are no quorum's last: they allow no move, and leave nothing to wait for that was not there before.
  if (core.changed || input.type !== 'message' || input.message.type !== 'vote') {
    advance(core);
  }
  return core.effects;
}

const onTimer = { view: onViewTimeout, resend: onResend, block: onBlockDue, forward: onForwardDue } as const;

function takeIn<State>(core: Core<State>, input: Input): void {
  switch (input.type) {
    case 'start':
      onStart(core);
      break;
    case 'message':
      core.silentLeaders.delete(input.from);
      core.takingIn = input.bytes === undefined ? null : { from: input.from, bytes: input.bytes };
      onMessage(core, input.from, input.message);
      core.takingIn = null;
      break;
    case 'timer':
      onTimer[input.timer](core);
      break;
    case 'connected':
      onConnected(core, input.peer);
      break;
    case 'disconnected':
      onDisconnected(core, input.peer);
      break;
    case 'submit':
      onSubmit(core, input.request);
      break;
    case 'snapshot-written':
      core.base = input.base;
      dropBlocks(core);
      core.effects.push({ type: 'compact', height: input.base.height });
      break;
    case 'resumed':
      onResumed(core);
      break;
  }
}

function onMessage<State>(core: Core<State>, from: NodeIndex, message: Message): void {
  switch (message.type) {
    case 'propose':
    case 'ahead':
      onProposal(core, from, message);
      break;
    case 'outline':
      // It may name requests that only the leader was sent.
      forwardToAll(core);
      onOutline(core, from, message);
      break;
    case 'vote':
      onVote(core, from, message.vote);
      break;
    case 'heard':
      onHeard(core, from, message.vote);
      break;
    case 'certificates':
      for (const certificate of message.certificates) {
        if (!onCertificate(core, from, certificate)) {
          break;
        }
      }
      break;
    case 'status':
      onStatus(core, from, message);
      break;
    case 'want':
      onWant(core, from, message.digest, message.aboveHeight);
      break;
    case 'blocks':
      onBlocks(core, from, message.blocks);
      break;
    case 'submit':
      onForwarded(core, from, message.requests);
      break;
    case 'snapshot-offer':
      onOffer(core, from, message.height, message.digest);
      break;
    case 'want-manifest':
      onWantManifest(core, from, message.digest);
      break;
    case 'manifest':
      onManifest(core, from, message.manifest);
      break;
    case 'want-chunk':
      onWantChunk(core, from, message.digest, message.pieces);
      break;
    case 'chunk':
      onChunk(core, from, message.digest, message.pieces);
      break;
    case 'no-snapshot':
      onNoSnapshot(core, from, message.digest);
      break;
  }
}

/** What was sent before may be lost, so both sides say where they stand. */
function onConnected<State>(core: Core<State>, peer: NodeIndex): void {
  const before = core.connected.size;
  core.connected.add(peer);
  onSyncPeer(core, peer, true);
  core.settling = 0;
  core.changed = true;
  trace(core, 'peer-connected', { peer });
  noteReach(core, before);
  core.effects.push({ type: 'send', to: peer, message: ownStatus(core, core.question, 0) });
  const requests = core.mempool.own();
  if (requests.length > 0) {
    core.effects.push({ type: 'send', to: peer, message: { type: 'submit', requests } });
  }
}

function onDisconnected<State>(core: Core<State>, peer: NodeIndex): void {
  const before = core.connected.size;
  core.connected.delete(peer);
  onSyncPeer(core, peer, false);
  core.changed = true;
  trace(core, 'peer-disconnected', { peer });
  noteReach(core, before);
}

/** Everybody is asked where they stand, and told where this node does. */
function onResumed<State>(core: Core<State>): void {
  core.settling = 0;
  core.changed = true;
  core.effects.push({ type: 'broadcast', message: ownStatus(core, core.question, 0) });
}

/** Each move may make another possible. It ends: votes are cast once, and views and the head only rise. */
export function advance<State>(core: Core<State>): void {
  while (core.changed && core.halted === null) {
    core.changed = false;
    finalizeNewlyNotarized(core);
    finalizeDecided(core);
    advanceSync(core);
    endObservation(core);
    enterReachedView(core);
    causeViews(core);
    judgeProposal(core);
    suspect(core);
    propose(core);
  }
  forwardIfClientsAreBack(core);
  setTimers(core);
}
