// This folder offers the handlers, jobs and functions that a test calls without HTTP. rewrite.ts makes `await sendInvoice(7)` in a
// test pass the adapter. That call travels as a POST with its arguments, and each case calls the function again.
import { types } from 'node:util';
import { withGlobal } from '../hooks/sources.ts';
import type { Internal } from '../hooks/wrap.ts';
import { position } from '../runners/progress.ts';
import { callAdd, hookBullmq } from './bullmq.ts';
import { CALL_HOOK, type CallSite, callPlainly } from './call-site.ts';
import { callFunction } from './functions.ts';
import { hookGraphql } from './graphql.ts';
import { callHandler, isRequest } from './handlers.ts';
import { hookHono } from './hono.ts';
import { placeOf } from './places.ts';
import { hookTrpc } from './trpc.ts';

export function hookEntries(): void {
  withGlobal(CALL_HOOK, calleeAt);
  hookHono();
  hookTrpc();
  hookGraphql();
  hookBullmq();
}

/** The names under which libraries offer a function from `Request` to `Response`. */
const HANDLER = /^(fetch|handler?|[A-Z]+)$/;
const { bind } = Function.prototype;

/** @param target the callee, or its object where it is a method */
function calleeAt(site: CallSite, target: Internal, method?: string): unknown {
  const self = method === undefined ? undefined : target;
  const callee = method === undefined ? target : target[method];
  if (typeof callee !== 'function') return missing(method);
  // A proxy would take each property for a name of its own, as the caller of tRPC does.
  const isPlain = position.test !== undefined && !types.isProxy(callee) && !callee._isMockFunction;
  const place = isPlain ? placeOf(callee, self, method) : undefined;
  const mayHandle = isPlain && (place !== undefined || (method ? HANDLER.test(method) : callee.name !== 'fetch'));
  // A bound function adds no frame. Some libraries read their caller from the stack, as `vi.importActual` does.
  if (!mayHandle && !(isPlain && method === 'add')) return bind.call(Function.prototype.call, callee, self);
  return (...args: unknown[]) => {
    const called = { callee, self, args, site, place };
    if (mayHandle && isRequest(args[0])) return callHandler(called);
    if (place !== undefined) return callFunction(called, place);
    return method === 'add' ? callAdd(called) : callPlainly(called);
  };
}

const missing =
  (method = 'the callee') =>
  () => {
    throw new TypeError(`${method} is not a function`);
  };
