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
import { hookTrpc } from './trpc.ts';

export function hookEntries(): void {
  withGlobal(CALL_HOOK, calleeAt);
  hookHono();
  hookTrpc();
  hookGraphql();
  hookBullmq();
}

/** @param target the callee, or its object where it is a method */
function calleeAt(site: CallSite, target: Internal, method?: string): unknown {
  const self = method === undefined ? undefined : target;
  const callee = method === undefined ? target : target[method];
  if (typeof callee !== 'function') return missing(method);
  return (...args: unknown[]) => {
    const called = { callee, self, args, site, method };
    // A proxy would take each property for a name of its own, as the caller of tRPC does.
    const mayBeEntry = position.test !== undefined && !types.isProxy(callee) && !callee._isMockFunction;
    if (!mayBeEntry) return callPlainly(called);
    if (isRequest(args[0]) && (method !== undefined || callee.name !== 'fetch')) return callHandler(called);
    return callAdd(called) ?? callFunction(called);
  };
}

const missing =
  (method = 'the callee') =>
  () => {
    throw new TypeError(`${method} is not a function`);
  };
