import type { Server } from 'node:http';

/** A client that has taken nothing of its answer for so long will not. */
const timeoutMs = 5_000;

/** Closes the connections of clients that do not read what they asked for: it would stay in memory for as long as they do. */
export function dropUnreadAnswers(server: Server, withinMs = timeoutMs): void {
  // Counts from the last byte that came or left. Without a listener of their own, connections are closed after it.
  server.timeout = withinMs;
  server.on('request', (_request, response) => {
    response.on('timeout', (socket) => {
      // Else it is the client that waits, for an answer that takes longer.
      if (socket.writableLength > 0) {
        socket.destroy();
      }
    });
  });
}
