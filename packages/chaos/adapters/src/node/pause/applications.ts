import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Route } from '../../messages.ts';

/** The receiver of a test's request. */
export interface Application {
  handle(request: IncomingMessage, response: ServerResponse): void;
  /** Where it is known before the request runs. */
  routeOf?(request: IncomingMessage): Route | undefined;
}

export interface Context {
  readonly application: Application;
  /** The properties of the test's connection that an application reads. */
  readonly connection: Readonly<Record<string, unknown>>;
}

/** A server in a process of its own never hears that a test has ended. */
const MOST_CONTEXTS = 1000;

export const contexts = new Map<number, Context>();
let count = 0;

export function addContext(application: Application, request?: IncomingMessage): number {
  const socket = request?.socket;
  const connection = { remoteAddress: socket?.remoteAddress, encrypted: socket && Reflect.get(socket, 'encrypted') };
  contexts.set(++count, { application, connection });
  contexts.delete(count - MOST_CONTEXTS);
  return count;
}
