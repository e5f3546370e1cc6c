import type { Network, NetworkListener } from '@qflow/ports';

/** Far below the timeout of a view, whatever the last messages took. */
const greatestHoldMs = 50;

/** A burst of new clients is accepted sooner. A queue that stands for longer only grows. */
const congestedAfterMs = 750;
/** One long turn, or a paused process, is no queue. */
const leastClients = 8;

export interface AcceptTurns {
  /** The API has taken a connection from the system's queue, so more may wait there. */
  accepted(): void;
  /** A connection has brought its first request. */
  used(): void;
  /**
   * Whether clients connect faster than the node accepts them. Refusals end that: they shorten the turns, and free the connections that
   * clients have. A flood of silent connections is no reason to refuse anybody.
   */
  isCongested(): boolean;
  /** The same network, whose messages wait while connections do. */
  holding<Own extends Network>(network: Own): Own;
}

/**
 * Node.js accepts one connection in a turn of its event loop, and the messages of peers make the turns of a busy node long. New clients
 * would wait for seconds in the system's queue, where nothing counts or refuses them. So messages wait while connections keep
 * coming, but only as long as the last ones took: a flood of connections cannot keep them out.
 */
export function acceptTurns(nowMs = () => performance.now()): AcceptTurns {
  /** Null while no connections come. */
  let held: (() => void)[] | null = null;
  let hasAccepted = false;
  let dueMs = 0;
  /** Since the system's queue was last empty. */
  let streak = { sinceMs: 0, accepted: 0, used: 0 };

  function deliver(): void {
    const messages = held?.splice(0) ?? [];
    if (messages.length === 0) return;
    const beganMs = nowMs();
    for (const message of messages) message();
    const endedMs = nowMs();
    dueMs = endedMs + Math.min(endedMs - beganMs, greatestHoldMs);
  }

  function onTurnEnd(): void {
    if (!hasAccepted || nowMs() >= dueMs) deliver();
    if (hasAccepted) setImmediate(onTurnEnd);
    else held = null;
    hasAccepted = false;
  }

  const holdingFor = (listener: NetworkListener): NetworkListener => ({
    onMessage(from, message) {
      if (held === null) listener.onMessage(from, message);
      else held.push(() => listener.onMessage(from, message));
    },
    onConnected(peer) {
      deliver();
      listener.onConnected(peer);
    },
    onDisconnected(peer) {
      deliver();
      listener.onDisconnected(peer);
    },
  });

  return {
    accepted() {
      hasAccepted = true;
      if (held === null) {
        held = [];
        streak = { sinceMs: nowMs(), accepted: 0, used: 0 };
        setImmediate(onTurnEnd);
      }
      streak.accepted += 1;
    },
    used() {
      streak.used += 1;
    },
    isCongested: () =>
      held !== null &&
      streak.used >= Math.max(leastClients, streak.accepted / 2) &&
      nowMs() - streak.sinceMs >= congestedAfterMs,
    holding: (network) => ({
      ...network,
      listen: (listener) => network.listen(holdingFor(listener)),
      close() {
        held?.splice(0);
        network.close();
      },
    }),
  };
}
