import type { NodeIndex } from '@qflow/ports';
import { hex } from '../consensus/digest.ts';
import type { DocumentMessage } from './message.ts';
import { ask, askAgain } from './pull.ts';
import { type DocumentCore, exchangeWith, replicaOf, rootOf } from './state.ts';
import type { DocumentTurn } from './turn.ts';

/** After so many turns without an answer the peer is asked from the beginning. Each time it gets twice as many: its link may be slow. */
const timeoutTurns = 6;
const greatestDoublings = 5;

/** A link is up: what each side has is compared at once. */
export function onConnected(turn: DocumentTurn, peer: NodeIndex): void {
  const { core } = turn;
  core.connected.add(peer);
  const exchange = exchangeWith(core, peer);
  exchange.theirRoot = null;
  exchange.pull = null;
  if (core.replicas.size > 0) {
    turn.send(peer, { type: 'documents-root', root: rootOf(core).digest, isAnswer: false });
    turn.setTimer('compare', core.settings.compareMs);
  }
}

export function onDisconnected(turn: DocumentTurn, peer: NodeIndex): void {
  turn.core.connected.delete(peer);
  const exchange = exchangeWith(turn.core, peer);
  exchange.broken = exchange.pull?.fetching ?? exchange.broken;
  exchange.pull = null;
  exchange.theirRoot = null;
}

/** A peer says what it has. Whatever it has besides is asked for. */
export function onRoot(
  turn: DocumentTurn,
  from: NodeIndex,
  { root, isAnswer }: Extract<DocumentMessage, { type: 'documents-root' }>,
): void {
  const { core } = turn;
  const exchange = exchangeWith(core, from);
  exchange.theirRoot = hex(root);
  const own = rootOf(core);
  if (!isAnswer) {
    turn.send(from, { type: 'documents-root', root: own.digest, isAnswer: true });
  }
  if (exchange.theirRoot !== own.text) {
    turn.setTimer('compare', core.settings.compareMs);
    // One at a time: what one peer gives, the others need not. But one that never gives must not keep the turn.
    const isPulling = [...core.exchanges.values()].some(
      ({ pull }) => pull !== null && pull.silentTurns <= timeoutTurns,
    );
    if (exchange.pull === null && !isPulling) {
      exchange.pull = { listedUpTo: '', queue: [], fetching: null, merged: 0, silentTurns: 0 };
      ask(turn, from, exchange.pull);
    }
  }
}

/** Documents of an earlier life are told of and compared without waiting for a change. */
export function onStarted(turn: DocumentTurn): void {
  if (turn.core.untold.size > 0) {
    turn.setTimer('compare', turn.core.settings.compareMs);
  }
}

/** Whether everything here has been told of, and every connected peer is known to have the same. */
export function isSettled(core: DocumentCore): boolean {
  const isNothing = core.replicas.size === 0;
  const root = rootOf(core).text;
  return (
    core.untold.size === 0 &&
    core.waiting.length === 0 &&
    [...core.connected].every((peer) => {
      const { theirRoot } = exchangeWith(core, peer);
      return theirRoot === root || (isNothing && theirRoot === null);
    })
  );
}

/**
 * Asks every peer that is not known to have the same, until all are: with nothing changed and nothing missing there are
 * no messages and no timer.
 */
export function onCompare(turn: DocumentTurn): void {
  const { core } = turn;
  if (core.untold.size > 0) {
    // A node whose own clients change nothing would else keep the others' changes in memory alone.
    turn.do({ type: 'sync' });
  }
  for (const document of [...core.untold].sort()) {
    const replica = replicaOf(core, document);
    const delivered = hex(replica.delivered(core.hash));
    turn.trace('replica', { document, delivered, digest: hex(replica.digest(core.hash)) });
  }
  core.untold.clear();

  const root = rootOf(core);
  let differing = 0;
  for (const peer of turn.peers()) {
    const exchange = exchangeWith(core, peer);
    if (exchange.pull !== null) {
      exchange.pull.silentTurns += 1;
      if (exchange.pull.silentTurns > timeoutTurns * 2 ** Math.min(exchange.givenUp, greatestDoublings)) {
        exchange.givenUp += 1;
        exchange.broken = exchange.pull.fetching ?? exchange.broken;
        exchange.pull = null;
      } else if (exchange.pull.silentTurns > 1) {
        askAgain(turn, peer, exchange.pull);
      }
    }
    if (exchange.theirRoot !== root.text) {
      differing += 1;
      turn.send(peer, { type: 'documents-root', root: root.digest, isAnswer: false });
    }
  }
  if (differing > 0) {
    turn.setTimer('compare', core.settings.compareMs);
  }
}
