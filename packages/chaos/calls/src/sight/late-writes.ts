import { recordedIn } from '../harness/execution.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { brief, isSameTable, keyOf, type Point } from '../trace/point.ts';
import { UNSEEN_EVENT, type Unseen } from './unseen.ts';

/** The silence after the last case in which the late writes of its requests show. */
const LISTEN_MS = 500;
/** A write is looked for so long after its request, or for `promises.within` if that is longer. */
const LATEST_MS = 6_000;
const REQUESTS = 2;

/**
 * Finds a write that each request causes after its case has ended. It runs last: the requests of all cases are its first probe, so
 * an application without such writes is not waited for.
 */
export async function findLateWrites(harness: Harness, plain: Reference): Promise<void> {
  const { recorder, requester, learnt } = harness;
  const { operation } = plain.scenario.requests[0]!;
  if (learnt.isSilent(operation.name) && harness.isSilent) return;
  const { unrelated = [] } = learnt.watched.get(operation.name) ?? {};
  // The writes of many requests follow each other closely, unlike those of a slow timer.
  const isRare = (call: Point): boolean =>
    recorder.background.shortestGapMsOf(call) > LATEST_MS && recorder.nowMs - call.startNs / 1e6 > LATEST_MS;
  const suspects = (await lateSuspects(harness, [plain])).filter(
    (call) => !isRare(call) && !unrelated.includes(keyOf(call)),
  );
  const unseen = suspects.length === 0 ? undefined : await lateWriteOf(harness, plain, suspects);
  if (unseen !== undefined) return harness.record(UNSEEN_EVENT, unseen);
  const { calls } = await requester.profileOf(operation);
  learnt.watched.set(operation.name, { calls, unrelated: suspects.map(keyOf), isSilent: harness.isSilent });
}

export const latestMsOf = ({ application }: Harness): number =>
  Math.max(LATEST_MS, application.requests.promises?.within ?? 0);

/** The writes in the background that no reference has waited for. */
export async function lateSuspects(harness: Harness, references: readonly Reference[]): Promise<readonly Point[]> {
  const { recorder, requester, application, processes } = harness;
  const { ignore = [] } = application.requests;
  // A kill ends the writes that wait in its process, and a request follows each.
  const sinceMs = processes.downtimes.reduce(
    (ms, { fromMs, toMs }) => (fromMs < ms + LATEST_MS ? toMs : ms),
    requester.firstSentMs,
  );
  await recorder.begin();
  recorder.afterResponse();
  await recorder.until(() => recorder.quietMs > LISTEN_MS && recorder.nowMs > sinceMs + LATEST_MS, LATEST_MS);
  const usual = new Set([...requester.usualCalls, ...references.flatMap((one) => callsOf(one))].map(keyOf));
  const isIgnored = ({ dependency, shape, writes }: Point): boolean =>
    ignore.includes(dependency) ||
    ignore.includes(shape) ||
    writes.every((table) => ignore.some((one) => isSameTable(one, table)));
  const ofJobs = new Set(requester.usualCalls.filter(({ isOfJob }) => isOfJob).map(keyOf));
  // One with the shape of a request's own call shows only now, when no request runs.
  const alike = recorder.trace.filter(
    (call) => call.isDurable && call.occurrence === 1 && usual.has(keyOf(call)) && !ofJobs.has(keyOf(call)),
  );
  const others = recorder.durableCalls.filter((call) => call.isOfJob && !usual.has(keyOf(call)));
  return [...others, ...alike].filter((call) => !isIgnored(call) && !recorder.background.isNoise(call));
}

/** Sends two requests into silence, and looks whether each is followed by one of these writes. */
export async function lateWriteOf(harness: Harness, plain: Reference, suspects: readonly Point[]) {
  const { recorder } = harness;
  const listen = async (): Promise<readonly Point[]> => {
    harness.run.heartbeat?.();
    await recorder.begin();
    await recorder.until(() => false, latestMsOf(harness), `a late "${brief(suspects[0]!)}"`);
    return recorder.trace;
  };
  const executions = [];
  for (let count = 0; count < REQUESTS; count++) executions.push(await harness.begin(plain.scenario));
  // The writes of earlier requests end in this time.
  await listen();
  const sentMs = recorder.nowMs;
  for (const execution of executions) {
    await recordedIn(plain.scenario)?.rewind();
    await execution.send(0);
  }
  const tookMs = recorder.nowMs - sentMs;
  const after = await listen();
  for (const suspect of suspects) {
    const [first, second, ...more] = after.filter((call) => call.isDurable && keyOf(call) === keyOf(suspect));
    // A timer writes once for both requests, or a period apart.
    const lastMs = ((more.at(-1) ?? second)?.startNs ?? Number.NaN) / 1e6;
    if (first === undefined || !(lastMs - first.startNs / 1e6 < tookMs + LISTEN_MS)) continue;
    return {
      operation: plain.scenario.requests[0]!.operation.name,
      cause: 'late',
      call: brief(first),
      table: first.http === undefined ? first.writes.join(', ') : first.shape,
      afterMs: first.startNs / 1e6 - sentMs,
    } as const satisfies Unseen;
  }
  return undefined;
}
