import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Call, Route } from '../../messages.ts';
import { position } from '../runners/progress.ts';
import { checkVitest } from '../runners/vitest.ts';
import { hasOpenedDatabase } from '../stores/connections.ts';
import { hasOpenedSqlite } from '../stores/sqlite.ts';
import { tell } from '../tool/channel.ts';
import { beforeInvocation } from '../transactions/pg.ts';
import { openTransactions } from '../transactions/sharing.ts';
import { type Application, addContext } from './applications.ts';
import { unanswered } from './errors.ts';
import { noteInMemory } from './memory.ts';
import { pause } from './pause.ts';
import { reportResponse } from './response.ts';
import { isInApplication, serving, state } from './state.ts';

export interface Arrival {
  readonly application: Application;
  readonly request: IncomingMessage & { readonly originalUrl?: string };
  readonly response: ServerResponse;
  /** Anything but text or bytes stands for a stream. */
  readonly body: unknown;
  readonly route?: Route | undefined;
  /** Its server may only stand for a receiver that the application calls. */
  readonly mayBeStandIn?: boolean;
}

/** A request as the tool hears of it. */
export interface Announcement extends Pick<Arrival, 'body' | 'route'> {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly call?: Call | undefined;
  /** Of a call: its caller expects a promise, so it can wait for the pause of another. */
  readonly mayWait?: boolean;
}

interface Steps {
  beforePause(): unknown;
  /** For a call that is not offered. */
  proceed(): unknown;
  proceedAndReport(context: number, onEnd: () => void): unknown;
}

export const MOST_BODY_BYTES = 16 * 1024 * 1024;
/** A test may call one function in a long loop. */
const MOST_CALLS_IN_TEST = 20;

/** The requests that are under way, with the test that has sent each. */
const open = new Map<{ readonly headersSent?: boolean }, string | undefined>();
/** The same for the calls that may hold a request, which is then the entry. */
const openCalls = new Map<object, string | undefined>();
let calls = { test: position.test, counts: new Map<string, number>() };
let pausing: Promise<void> | undefined;

/** Lets a test's request proceed after its cases. Its concurrent requests wait, and then proceed with it. */
export function admit(arrival: Arrival, proceed: () => void): void {
  const { application, request, response, body } = arrival;
  noteInMemory('hasServed');
  const served = { isOver: false };
  if (pausing === undefined && !isAnyUnderWay()) {
    const context = addContext(application, request);
    const { method = 'GET', originalUrl: url = request.url!, headers } = request;
    const route = arrival.route ?? application.routeOf?.(request);
    const pauses = announce({ method, url, headers, body, route }, context, arrival.mayBeStandIn === true);
    beforeInvocation(served, false);
    if (pauses) pauseAt(context);
    reportResponse(request, response, context);
  }
  const finish = () => {
    served.isOver = true;
    open.delete(response);
  };
  open.set(response.prependListener('finish', finish).on('close', finish), position.test);
  if (pausing === undefined) serving.run(served, proceed);
  else void pausing.then(() => serving.run(served, proceed));
}

/** The same for a call without a connection. */
export function admitCall(announcement: Announcement, application: Application, steps: Steps): unknown {
  const { call, mayWait } = announcement;
  if (isInApplication()) return steps.proceed();
  if (pausing !== undefined) return mayWait ? pausing.then(steps.proceed) : steps.proceed();
  const mayHoldRequest = call !== undefined && call.kind !== 'procedure' && call.kind !== 'graphql';
  if (isAnyUnderWay() || (mayHoldRequest && !isOffered(call))) return steps.proceed();

  const context = addContext(application);
  const pauses = announce(announcement, context, true);
  // The guard lets a test repeat the calls of its set-up, and a function may be a part of that.
  if (pauses || call?.kind !== 'function') noteInMemory('hasServed');
  const served = { isOver: false };
  beforeInvocation(served, call?.kind === 'function');
  const underWay: Map<object, string | undefined> = mayHoldRequest ? openCalls : open;
  underWay.set(served, position.test);
  const proceed = () =>
    steps.proceedAndReport(context, () => {
      served.isOver = true;
      underWay.delete(served);
    });
  const run = mayHoldRequest ? proceed : () => serving.run(served, proceed);
  if (!pauses) return run();
  steps.beforePause();
  return pauseAt(context).then(run);
}

/** For the hook of a library, which the application may call too. A callback of a pool can lose the context of its case. */
export const isOfCaseOrRequest = (): boolean =>
  isInApplication() || (state.isPaused ? unanswered.size > 0 : pausing === undefined && isAnyUnderWay());

/** An event stream, or a request that an earlier test has abandoned, would hide all later ones. */
const isAnyUnderWay = (): boolean =>
  [...open].some(([{ headersSent }, test]) => !headersSent && test === position.test);

function isOffered({ kind, name }: Call): boolean {
  // A function of the project may only wrap the call of a handler.
  if (kind === 'handler') return true;
  if ([...openCalls.values()].includes(position.test)) return false;
  if (calls.test !== position.test) calls = { test: position.test, counts: new Map() };
  calls.counts.set(name, (calls.counts.get(name) ?? 0) + 1);
  return calls.counts.get(name)! <= MOST_CALLS_IN_TEST;
}

function pauseAt(context: number): Promise<void> {
  pausing = pause(context).finally(() => (pausing = undefined));
  return pausing;
}

/** Returns whether the test has to pause. */
function announce(
  { method, url, headers, body, route, call }: Announcement,
  context: number,
  mayBeStandIn: boolean,
): boolean {
  checkVitest();
  const bytes = typeof body === 'string' || ArrayBuffer.isView(body) ? Buffer.from(body as string) : undefined;
  return tell('request', {
    group: position.test === undefined ? position.group : undefined,
    context,
    method,
    url,
    headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, String(value)])),
    body: bytes && bytes.length <= MOST_BODY_BYTES ? bytes.toString('base64') : undefined,
    route,
    hasOnlySqlite: hasOpenedSqlite() && !hasOpenedDatabase(),
    sharesTransaction: openTransactions.size > 0,
    forks: false,
    call,
    mayBeStandIn,
  }).pauses;
}
