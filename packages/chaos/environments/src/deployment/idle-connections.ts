import { connect, type Socket } from 'node:net';

/** Connections to one server that ask nothing: as many as it takes, and always one more. */
export interface Crowd {
  /** How many are connected now. */
  size(): number;
  /** How many were closed as soon as they were opened, without a word. */
  turnedAway(): number;
  leave(): void;
}

const everyMs = 50;
/** A server that has taken a connection waits at least so long for its first request. */
const turnedAwayWithinMs = 500;
const atOnce = 64;
/** Beyond them the limit is not what it was said to be. */
const atMost = 1_000;

/**
 * @param room how many more the server can take, as far as anybody knows
 * @param countsDropped counts those as turned away, too, whom the server had taken before
 */
export function crowdAt(endpoint: string, room: () => number, countsDropped = false): Crowd {
  const { hostname, port } = new URL(endpoint);
  const host = hostname.replace(/^\[|\]$/g, '');
  const inside = new Set<Socket>();
  let turnedAway = 0;

  function enter(): void {
    const openedMs = performance.now();
    const socket = connect({ host, port: Number(port) });
    let hasHeard = false;
    inside.add(socket);
    socket.on('data', () => {
      hasHeard = true;
    });
    // What went wrong is told by the closing.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      // Not one that has left by itself.
      const isNew = !hasHeard && performance.now() - openedMs < turnedAwayWithinMs;
      if (inside.delete(socket) && (countsDropped || isNew)) {
        turnedAway += 1;
      }
    });
  }

  const timer = setInterval(() => {
    const more = Math.min(room() + 1, atOnce, atMost - inside.size);
    for (let count = 0; count < more; count += 1) {
      enter();
    }
  }, everyMs);

  return {
    size: () => inside.size,
    turnedAway: () => turnedAway,
    leave() {
      clearInterval(timer);
      const leaving = [...inside];
      inside.clear();
      for (const socket of leaving) {
        socket.destroy();
      }
    },
  };
}
