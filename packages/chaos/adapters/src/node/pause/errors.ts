import type { ServerResponse } from 'node:http';
import { inspect } from 'node:util';
import { callers } from '../hooks/callers.ts';
import { setTimeout } from '../hooks/originals.ts';
import { wrap } from '../hooks/wrap.ts';
import { summaryOf } from '../runners/progress.ts';
import { tell } from '../tool/channel.ts';
import { state } from './state.ts';

const EVENTS = ['uncaughtException', 'unhandledRejection'];
const RUNNER = /^node:|\/node_modules\/(@?jest|@?vitest|vite-node|tinypool|mocha|source-map-support)/;
/** Time for a handler that has survived an error to respond. */
const GRACE_MS = 500;

/** The requests of cases. */
export const unanswered = new Set<ServerResponse>();

const ofApplication = new WeakSet<object>();
let visible: NodeJS.EventEmitter = process;

class Exit extends Error {}

/** @param target the `process` that the application sees, which is a copy in Jest */
export function watchHandlers(target: NodeJS.EventEmitter): void {
  visible = target;
  target.on('newListener', (event, listener) => {
    if (!EVENTS.includes(event)) return;
    const caller = callers(20).find((file) => !/^node:(events|domain)|source-map-support|signal-exit/.test(file));
    if (caller !== undefined && !RUNNER.test(caller)) ofApplication.add(listener);
  });
}

const isHandled = (event: string): boolean => visible.listeners(event).some((one) => ofApplication.has(one));

/** The application's own handler is not called, since it may close the server that the tests still need. */
export function reportError(error: unknown, event: string): void {
  const isFatal = error instanceof Exit || !(isHandled(event) || isHandled('uncaughtException'));
  const stack = String((error as Error | undefined)?.stack ?? inspect(error));
  tell('error', { stack, summary: summaryOf(error), isFatal });
  if (!isFatal) return;
  const responses = [...unanswered];
  setTimeout(() => {
    for (const response of responses) if (unanswered.has(response)) response.destroy();
  }, GRACE_MS).unref();
}

export function catchErrors(): void {
  watchHandlers(process);
  wrap(process, 'emit', (emit, args) => {
    const [event, error] = args;
    if (!state.isPaused || !EVENTS.includes(event)) return emit(...args);
    if (!(error instanceof Exit)) reportError(error, event);
    return true;
  });
  wrap(process, 'exit', (exit, args) => {
    if (!state.isPaused) return exit(...args);
    const error = new Exit(`process.exit(${args}) was called`);
    reportError(error, 'exit');
    throw error;
  });
}
