import { validateHeaderName, validateHeaderValue } from 'node:http';
import { HEADERS, type Route, routeSchema } from '@qflow/adapters';
import { excerptOf } from '@qflow/host/secrets';
import { sumBy } from 'es-toolkit';
import { sendRecorded } from '../../../engine/entries/recorded.ts';
import { checkpointOrigin } from '../../../engine/origins/checkpoint.ts';
import { type HttpResponse, jsonIn } from '../../../instruments/http/message.ts';
import type { Checkpoint, Timeline } from '../../../instruments/rewind/timeline.ts';
import { WAITS } from '../../../instruments/trace/waits.ts';
import { Effects } from '../../../plan/effects.ts';
import { isQuery } from '../../../plan/model/endpoint-names.ts';
import { clipped, isSuccess, summaryOf, verdictOf } from '../../../plan/model/exchange.ts';
import { footprintOf } from '../../../plan/model/footprint.ts';
import { Rows } from '../../../plan/model/rows.ts';
import type { Replay } from '../observation.ts';
import type { PausedServer } from './server.ts';
import { type Announced, endpointOf, type Sendable } from './test-run.ts';
import { reasonAfterRefusal } from './wording.ts';

/** A test client takes requests that no real one could send. */
export function canBeSent({ isWhole, invocation: { method, url, headers } }: Announced): boolean {
  try {
    for (const [name, value] of Object.entries(headers)) {
      validateHeaderName(name);
      validateHeaderValue(name, String(value));
    }
    return isWhole && /^(?!HEAD|OPTIONS|TRACE|CONNECT)[A-Z]+$/.test(method) && /^[!-\u00ff]+$/.test(url);
  } catch {
    return false;
  }
}

const routeIn = ({ headers }: HttpResponse): Route | undefined =>
  routeSchema.safeParse(jsonIn(decodeURIComponent(String(headers[HEADERS.route])))).data;

export interface ReplayResult {
  readonly replay: Replay;
  readonly response: HttpResponse | undefined;
  /** The error of the application, or else its response. */
  readonly said: string;
  /** As they were before the request. */
  readonly rows: Rows;
}

/**
 * Sends a request once from a checkpoint.
 * @param place among the replays of its test
 * @param rewinds otherwise it follows the last request, with the stores and the memory that this has left
 */
export async function replayOnce(
  server: PausedServer,
  timeline: Timeline,
  { test, key, invocation, route: known }: Sendable,
  before: Checkpoint,
  place: number,
  rewinds = true,
): Promise<ReplayResult> {
  const { instruments } = server;
  const { recorder, stores, requester } = instruments;
  const options = { restarts: false, hasFiles: false, reset: () => server.reset() };
  if (rewinds) await checkpointOrigin(instruments, timeline, before, options).restore([]);
  const missed = instruments.outside.begin();
  await recorder.begin();
  await stores.mark();
  const tables = stores.tables();
  const rows = new Rows(tables, stores.foreignKeys);
  const sentMs = recorder.nowMs;
  server.lastError = undefined;
  const { response, meaning } = await requester.send(() => sendRecorded(instruments, invocation));
  const tookMs = recorder.nowMs - sentMs;
  await recorder.rest(WAITS.silence.ms);
  const changes = await stores.take();
  const [gap] = stores.gapsOf(recorder.trace);
  const refusal = server.takeRefusal();
  const unanswered = missed();
  const route = known ?? (response && routeIn(response));
  const said = server.lastError ?? (response ? excerptOf(response) : 'no response');
  const replay: Replay = {
    test,
    key,
    invocation,
    ...summaryOf(recorder.trace.filter(({ isOfJob }) => !isOfJob)),
    ...(unanswered && { untestedReason: { cause: 'outside', ...unanswered } }),
    ...(refusal && { untestedReason: reasonAfterRefusal(refusal) }),
    route,
    rowsBefore: sumBy(tables, (table) => table.rows.length),
    place,
    endpoint: endpointOf({ invocation, route }),
    gap,
    response: gap ? 'uncompared' : response ? verdictOf(response) : meaning === 'timeout' ? 'stream' : 'broken',
    cookies: String(response?.headers['set-cookie'] ?? ''),
    isRead: isQuery(invocation),
    tookMs,
    isAtRest: false,
    hasEndedIdle: rewinds && server.forks && server.hasToldIdle && !recorder.trace.some(({ isOfJob }) => isOfJob),
    before,
    changes: clipped(changes),
    hasDjango: server.hasDjango,
    hasChangedFiles: false,
    hasJobs: recorder.trace.some(({ isOfJob, isDurable }) => isOfJob && isDurable),
    calls: [...recorder.trace],
  };
  const effects = new Effects([replay], {
    hasDatabase: stores.hasDatabase,
    isOfBackground: (table) => recorder.background.writes(table),
  });
  const writes = isSuccess(replay) && changes.length > 0 && (!replay.isRead || effects.exceedsRead(replay));
  const ofWrite = writes && {
    effect: effects.of(replay),
    footprint: footprintOf(replay, replay.calls, replay.changes, rows),
  };
  return { replay: { ...replay, ...ofWrite }, response, said, rows };
}
