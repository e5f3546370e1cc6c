import { Execution } from '../harness/execution.ts';
import type { Instruments } from '../harness/instruments.ts';
import type { Reference } from '../harness/reference.ts';
import { callsOf, entryIn } from '../harness/reference.ts';
import { brief, type Call, isSameTable, keyOf } from '../trace/call.ts';
import { WAITS } from '../trace/waits.ts';
import type { Unseen } from './unseen.ts';

const { ms: LATEST_MS, silenceMs: LISTEN_MS } = WAITS.lateWrite;
const REQUESTS = 2;
/** So many entries are sent once more, to find the one behind a late write. */
const MOST_PROBES = 4;

/** The poll of a scheduler is a conditional write that finds no row. */
const changesData = ({ isDurable, isEmpty, kind }: Call): boolean => isDurable && !(isEmpty && kind === 'write');

/** An entry whose cases have run in this time. */
export interface Tried {
  readonly plain: Reference;
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Finds the writes that an entry causes after its case has ended. The requests of all cases are its first probe, so an application
 * without such writes is not waited for. Resolves with the writes in the background that no entry explains.
 * @param probe runs the search for one entry, unless that has its verdict already
 */
export async function findLateWrites<One extends Tried>(
  context: Instruments,
  tried: readonly One[],
  probe: (one: One, search: () => Promise<Unseen | undefined>) => Promise<void>,
): Promise<readonly Call[]> {
  const { recorder, requester, learnt } = context;
  if (requester.isSilent && tried.every(({ plain }) => learnt.isSilent(entryIn(plain).name))) return [];
  // The writes of many requests follow each other closely, unlike those of a slow timer.
  const isRare = (call: Call): boolean =>
    Math.min(recorder.background.shortestGapMsOf(call), recorder.nowMs - call.startNs / 1e6) > LATEST_MS;
  let suspects = await lateSuspects(context, tried);
  let probes = 0;
  for (const one of tried) {
    const entry = entryIn(one.plain);
    const { unrelated = [] } = learnt.watched.get(entry.name) ?? {};
    // The entry behind such a write was being tested shortly before it first came.
    const isNear = ({ startNs }: Call): boolean =>
      tried.length === 1 || (startNs / 1e6 > one.fromMs && startNs / 1e6 < one.toMs + latestMsOf(context));
    const own = suspects.filter((call) => isNear(call) && !isRare(call) && !unrelated.includes(keyOf(call)));
    await probe(one, async () => {
      const unseen = own.length > 0 && ++probes <= MOST_PROBES ? await lateWriteOf(context, one.plain, own) : undefined;
      suspects = suspects.filter((call) => brief(call) !== unseen?.call);
      const { calls } = await requester.profileOf(entry);
      if (unseen === undefined && entry.kind === 'operation')
        learnt.watched.set(entry.name, { calls, unrelated: own.map(keyOf), isSilent: requester.isSilent });
      return unseen;
    });
  }
  return suspects;
}

export const latestMsOf = ({ application }: Instruments): number =>
  Math.max(LATEST_MS, application.requests.promises?.within ?? 0);

/** The writes in the background that no reference has waited for. */
async function lateSuspects(context: Instruments, tried: readonly Tried[]): Promise<readonly Call[]> {
  const { recorder, requester, application, processes } = context;
  const { ignore = [] } = application.requests;
  // A kill ends the writes that wait in its process, and a request follows each.
  const sinceMs = processes.downtimes.reduce(
    (ms, { fromMs, toMs }) => (fromMs < ms + LATEST_MS ? toMs : ms),
    requester.firstSentMs,
  );
  await recorder.begin();
  recorder.afterResponse();
  await recorder.until(
    'lateWrite',
    () => (recorder.quietMs > LISTEN_MS && recorder.nowMs > sinceMs + LATEST_MS) || recorder.isOver(),
    LATEST_MS,
  );
  const usual = new Set([...requester.usualCalls, ...tried.flatMap(({ plain }) => callsOf(plain))].map(keyOf));
  const isIgnored = ({ dependency, shape, writes }: Call): boolean =>
    ignore.includes(dependency) ||
    ignore.includes(shape) ||
    writes.every((table) => ignore.some((one) => isSameTable(one, table)));
  const ofJobs = new Set(requester.usualCalls.filter(({ isOfJob }) => isOfJob).map(keyOf));
  // One with the shape of a request's own call shows only now, when no request runs.
  const alike = recorder.trace.filter(
    (call) => call.isDurable && call.occurrence === 1 && usual.has(keyOf(call)) && !ofJobs.has(keyOf(call)),
  );
  const others = recorder.durableCalls.filter((call) => call.isOfJob && !usual.has(keyOf(call)));
  return [...others, ...alike].filter(
    (call) => changesData(call) && !isIgnored(call) && !recorder.background.isNoise(call),
  );
}

/** Sends two requests into silence, and looks whether each is followed by one of these writes. */
async function lateWriteOf(context: Instruments, plain: Reference, suspects: readonly Call[]) {
  const { recorder } = context;
  const listen = async (): Promise<readonly Call[]> => {
    context.run.heartbeat?.();
    await recorder.begin();
    await recorder.listen('lateWrite', latestMsOf(context), `a late "${brief(suspects[0]!)}"`);
    return recorder.trace;
  };
  const executions = [];
  for (let count = 0; count < REQUESTS; count++) executions.push(await Execution.begin(context, plain.scenario));
  // The writes of earlier requests end in this time.
  await listen();
  const sentMs = recorder.nowMs;
  for (const execution of executions) {
    if (plain.scenario.origin.isRewound) await plain.scenario.origin.restore(plain.scenario.entries);
    await execution.send(0);
  }
  const tookMs = recorder.nowMs - sentMs;
  const after = await listen();
  for (const suspect of suspects) {
    const [first, second, ...more] = after.filter((call) => changesData(call) && keyOf(call) === keyOf(suspect));
    // A timer writes once for both requests, or a period apart.
    const lastMs = ((more.at(-1) ?? second)?.startNs ?? Number.NaN) / 1e6;
    if (first === undefined || !(lastMs - first.startNs / 1e6 < tookMs + LISTEN_MS)) continue;
    // A scheduler makes several such calls in one tick, and goes on without any request.
    if ((await listen()).some((call) => changesData(call) && keyOf(call) === keyOf(suspect))) continue;
    return {
      operation: entryIn(plain).name,
      cause: 'late',
      call: brief(first),
      table: first.http === undefined ? first.writes.join(', ') : first.shape,
      afterMs: first.startNs / 1e6 - sentMs,
    } as const satisfies Unseen;
  }
  return undefined;
}
