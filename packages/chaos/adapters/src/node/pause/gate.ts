import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Route } from '../../contract.ts';
import { hasOpenedSqlite } from '../guard/sqlite.ts';
import { position } from '../runners/progress.ts';
import { checkVitest } from '../runners/vitest.ts';
import { hasOpenedDatabase } from '../stores/connections.ts';
import { tell } from '../tool/channel.ts';
import { type Application, addContext } from './applications.ts';
import { noteInMemory } from './memory.ts';
import { pause } from './pause.ts';
import { reportResponse } from './response.ts';
import { serving } from './state.ts';

export interface Arrival {
  readonly application: Application;
  readonly request: IncomingMessage & { readonly originalUrl?: string };
  readonly response: ServerResponse;
  /** Anything but text or bytes stands for a stream. */
  readonly body: unknown;
  readonly route?: Route | undefined;
}

export const MOST_BODY_BYTES = 16 * 1024 * 1024;

/** With the test that has sent each. */
const open = new Map<ServerResponse, string | undefined>();
let pausing: Promise<void> | undefined;

/** Lets a test's request proceed after its cases. Its concurrent requests wait, and then proceed with it. */
export function admit(arrival: Arrival, proceed: () => void): void {
  noteInMemory('hasServed');
  if (pausing === undefined && !isAnyUnderWay()) {
    checkVitest();
    const context = addContext(arrival.application, arrival.request);
    if (report(arrival, context).pauses) pausing = pause(context).finally(() => (pausing = undefined));
    reportResponse(arrival.request, arrival.response, context);
  }
  const { response } = arrival;
  const served = { isOver: false };
  const finish = () => {
    served.isOver = true;
    open.delete(response);
  };
  open.set(response.prependListener('finish', finish).on('close', finish), position.test);
  if (pausing === undefined) serving.run(served, proceed);
  else void pausing.then(() => serving.run(served, proceed));
}

/** An event stream, or a request that an earlier test has abandoned, would hide all later ones. */
const isAnyUnderWay = (): boolean =>
  [...open].some(([{ headersSent }, test]) => !headersSent && test === position.test);

function report({ application, request, body, route }: Arrival, context: number) {
  const bytes = typeof body === 'string' || ArrayBuffer.isView(body) ? Buffer.from(body as string) : undefined;
  return tell('request', {
    group: position.test === undefined ? position.group : undefined,
    context,
    method: request.method!,
    url: request.originalUrl ?? request.url!,
    headers: Object.fromEntries(Object.entries(request.headers).map(([name, value]) => [name, String(value)])),
    body: bytes && bytes.length <= MOST_BODY_BYTES ? bytes.toString('base64') : undefined,
    route: route ?? application.routeOf?.(request),
    hasOnlySqlite: hasOpenedSqlite() && !hasOpenedDatabase(),
    forks: false,
  });
}
