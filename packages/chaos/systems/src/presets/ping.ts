import { connect } from 'node:net';
import type { Listening, Observation } from '@qflow/core';

type Readiness = Omit<Observation, 'node'>;

/** One request in a server's own protocol. */
export interface Ping {
  /** A function may load its encoder first. */
  readonly request: Uint8Array | (() => Promise<Uint8Array>);
  /** Why the first bytes of the response mean "not ready", or null. */
  whyNotReady(response: string): string | null;
  /** A further request that the server needs to become ready. Its response ends the probe. */
  followUp?(response: string): Promise<Uint8Array> | undefined;
}

/**
 * Whether a TCP server is ready. `open` takes an accepted connection as the answer. A gateway accepts every connection, and resets
 * it if the server refuses, so `open-behind-gateway` waits for that.
 */
export async function probe(
  address: Listening['link'],
  by: Ping | 'open' | 'open-behind-gateway',
  withinMs: number,
): Promise<Readiness> {
  const ping = typeof by === 'string' ? undefined : by;
  const request = typeof ping?.request === 'function' ? await ping.request() : ping?.request;
  return new Promise((resolve) => {
    const socket = connect(address).setEncoding('latin1');
    const settle = (cause: string | null): void => {
      resolve(cause === null ? { answered: true } : { answered: false, cause });
      // A reset would crash a server that has no error handler on its sockets.
      socket.end().unref();
    };
    const timer = setTimeout(() => {
      settle(ping === undefined && !socket.connecting ? null : `no response within ${withinMs} ms`);
      socket.destroy();
    }, withinMs).unref();

    socket.once('connect', () => {
      if (by === 'open') settle(null);
      else if (request === undefined) socket.end();
      else socket.write(request);
    });
    socket.on('data', (response: string) => {
      const followUp = ping?.followUp?.(response);
      if (followUp === undefined) settle(ping?.whyNotReady(response) ?? null);
      else void followUp.then((bytes) => socket.write(bytes));
    });
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => settle(code ?? message));
    socket.once('close', () => {
      clearTimeout(timer);
      settle(ping === undefined ? null : 'it closed the connection');
    });
  });
}
