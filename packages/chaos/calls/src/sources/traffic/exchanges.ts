import type { CoverageLine } from '@qflow/adapters';
import { groupsOf } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import type { Since } from '../../instruments/harness/since.ts';
import { jsonIn } from '../../instruments/http/message.ts';
import { documentedRouteOf } from '../../instruments/http/routes.ts';
import type { Timeline } from '../../instruments/rewind/timeline.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { covers, EndpointNames, isQuery, withoutIds } from '../../plan/model/endpoint-names.ts';
import { clipped, type Exchange, summaryOf, verdictOf } from '../../plan/model/exchange.ts';
import { addressOfRead, overHttp } from '../../plan/model/invocation.ts';
import { idsIn } from '../../plan/model/new-ids.ts';
import { Polling } from './polling.ts';
import type { TrafficRecorder } from './recorder/record.ts';
import { Traces } from './traces.ts';

/** A checkpoint reads every store. A route that has written nothing so often in a row uses the latest one, as a script or a picture does. */
const QUIET_READS = 3;
const asset = /\.([cm]?[jt]sx?|css|map|png|jpe?g|svg|webp|ico|woff2?|vue|svelte)$/;

/** Stands for jobs and timers, in place of an endpoint. */
export const BACKGROUND = 'the background';

/** Runs the traffic, one request at a time, with a checkpoint before each write. The recording stays in memory. */
export async function recordExchanges(
  context: Instruments,
  timeline: Timeline,
  source: TrafficRecorder,
  since?: Since,
): Promise<readonly Exchange[]> {
  const { run, application, recorder, requester, stores } = context;
  const exchanges: Exchange[] = [];
  const names = new EndpointNames();
  names.learnSeeds(await stores.take());
  const finalNames: (() => string)[] = [];
  const quietReads = new Map<string, number>();
  const traces = new Traces();
  const polling = new Polling(requester.withinMs);
  const quietsMs = new Map<string, number>();
  // A server without workers often sends its mail or webhook after the response.
  const awaitsJobs =
    requester.hasBackground ||
    application.services.some(({ protocol }) => protocol && traitsOf(protocol).effect === 'sends');
  let before = await timeline.checkpoint();
  /** The functions of each exchange, which gets its final name only at the end. */
  const functions: CoverageLine[][] = [];
  since?.note({ kind: 'start' });

  function noteLateFunctions(): void {
    const lines = since?.log.take() ?? [];
    const lastWrite = exchanges.findLastIndex(({ isRead }) => !isRead);
    for (const place of new Set([lastWrite, exchanges.length - 1])) functions[place]?.push(...lines);
    since?.note(exchanges.length === 0 ? { kind: 'start' } : { kind: 'request', endpoint: BACKGROUND }, lines);
  }

  /** A checkpoint inside a job would lose that job. The first success of an endpoint shows how long its jobs stay silent. */
  async function rest(endpoint: string): Promise<void> {
    const respondedMs = recorder.nowMs;
    if (!awaitsJobs || !recorder.trace.some(({ isDurable }) => isDurable)) return recorder.rest(WAITS.silence.ms);
    await recorder.rest(quietsMs.get(endpoint) ?? WAITS.firstJob.ms);
    if (!quietsMs.has(endpoint) && recorder.background.mayLeaveWork(recorder.trace)) await requester.listen();
    const ends = recorder.trace.flatMap(({ isOfJob, endNs }) => (isOfJob ? endNs! / 1e6 : []));
    const gapsMs = ends.map((endMs, at) =>
      Math.max(WAITS.silence.withRecordedJobsMs, 2 * (endMs - (ends[at - 1] ?? respondedMs))),
    );
    const periodMs = 1.2 * recorder.background.periodMs(recorder.trace.filter(({ isBlocking }) => !isBlocking));
    quietsMs.set(endpoint, Math.max(quietsMs.get(endpoint) ?? WAITS.silence.ms, periodMs, ...gapsMs));
  }

  const isBusy = () => recorder.until('silence', () => recorder.quietMs < WAITS.silence.withRecordedJobsMs, 0);
  await source.record(async (request, forward) => {
    const isRead = isQuery(request);
    const route = withoutIds(request.url);
    // Its last reading still joins the trace that it ends.
    const { trace: earlier } = recorder;
    await recorder.begin();
    if (isRead) polling.beforeRead(earlier);
    if (!isRead || ((quietReads.get(route) ?? 0) < QUIET_READS && !asset.test(route)))
      [before] = await Promise.all([timeline.checkpoint(), stores.take().then((rows) => names.learnKeys(rows))]);
    noteLateFunctions();
    const sentMs = recorder.nowMs;
    const response = await forward();
    const tookMs = recorder.nowMs - sentMs;
    recorder.afterResponse();
    const called = since?.log.take() ?? [];
    await recorder.rest(0);
    const own = (isRead ? polling.callsOfRead(addressOfRead(request), recorder.trace) : recorder.trace).filter(
      ({ isOfJob }) => !isOfJob,
    );
    const calls = summaryOf(own);
    const mayWrite = !isRead || own.some((call) => call.isDurable || call.mayWrite);
    if (isRead) quietReads.set(route, mayWrite ? 0 : (quietReads.get(route) ?? 0) + 1);
    // Such a read is a script, a style or a picture, and shows no state.
    if (isRead && (typeof response === 'string' || (calls.touches.length === 0 && jsonIn(response.body) === undefined)))
      return since?.note({ kind: kindOf(response), endpoint: route }, called);
    functions.push([...called]);
    const early = mayWrite ? await stores.changes() : [];
    names[isRead ? 'learnKeys' : 'learn'](early);
    const name = names.of(request, calls.touches, documentedRouteOf(application, request));
    const endpoint = name();
    finalNames.push(name);
    if (!isRead || early.length > 0) await rest(endpoint);
    if (!isRead) polling.afterWrite(exchanges.length, recorder.nowMs - recorder.quietMs, recorder.nowMs);
    const changes = mayWrite ? await stores.take() : [];
    const after = mayWrite ? await timeline.checkpoint() : before;
    const hasChangedFiles = mayWrite && timeline.filesChanged(before, after).length > 0;
    const [gap] = stores.gapsOf(recorder.trace);
    exchanges.push({
      place: exchanges.length,
      endpoint,
      invocation: overHttp(request),
      gap,
      response: gap ? 'uncompared' : typeof response === 'string' ? response : verdictOf(response),
      isRead,
      tookMs,
      isAtRest: awaitsJobs,
      before,
      changes: clipped(changes),
      hasChangedFiles,
      hasJobs: recorder.trace.some(({ isOfJob, isDurable }) => isOfJob && isDurable),
      calls: traces.keep(endpoint, recorder.trace),
      ...(!isRead &&
        typeof response !== 'string' && {
          ids: idsIn(response),
          cookies: String(response.headers['set-cookie'] ?? ''),
        }),
      ...calls,
    });
    before = after;
    run.onCase(`recording: ${exchanges.length} requests`, 0, 0);
  }, isBusy);
  noteLateFunctions();
  const named = exchanges.map((one) => {
    const silentMs = polling.silencesMs.get(one.place);
    return {
      ...one,
      endpoint: finalNames[one.place]!(),
      ...(silentMs && { silentMs, hasJobs: true, isAtRest: false }),
    };
  });
  const joined = withJoinedNames(named);
  for (const { endpoint, place, response } of joined)
    since?.note({ kind: kindOf(response), endpoint }, functions[place]);
  return joined;
}

const kindOf = (response: string | { readonly status: number }) =>
  typeof response === 'string' || response.status < 400 ? 'request' : 'refusal';

/** A value that was never stored, as in a refused request, is a parameter too where another request has one in its place. */
function withJoinedNames(exchanges: readonly Exchange[]): readonly Exchange[] {
  const groups = groupsOf(
    exchanges.filter(({ isRead }) => !isRead),
    ({ endpoint }) => endpoint,
  );
  const callsOf = ({ touches, writes }: Exchange): string => `${touches} ${writes}`;
  const names = new Map<string, string>();
  for (const own of groups) {
    const isAlike = (others: readonly Exchange[]): boolean =>
      own.every((one) => one.commits === 0 || others.some((other) => callsOf(other) === callsOf(one)));
    let name = own[0].endpoint;
    for (const others of groups) if (covers(others[0].endpoint, name) && isAlike(others)) name = others[0].endpoint;
    names.set(own[0].endpoint, name);
  }
  return exchanges.map((one) => ({ ...one, endpoint: names.get(one.endpoint) ?? one.endpoint }));
}
