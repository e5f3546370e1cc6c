import type { Attempt } from '../../cases/case.ts';
import { callSteps, requestStep, type Step } from '../../cases/steps.ts';
import { isSent } from '../../instruments/effects/roles.ts';
import { isRecordedWrite, type Reply } from '../../instruments/harness/entry.ts';
import { callsOf, entryIn, firstSampleOf } from '../../instruments/harness/reference.ts';
import { sendIntoTrap } from '../../instruments/harness/trapped.ts';
import { brief, type Call, countOf, hasData } from '../../instruments/trace/call.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { judgeSymptoms } from '../../judge/judge.ts';
import type { Context } from '../attempts/context.ts';

/** A request that is sent while a call of another one is held. */
interface Bystander {
  readonly name: string;
  /** Without a fault. */
  readonly calls: readonly Call[];
  /** It may rightly wait for its original, behind a lock or an idempotency key. */
  readonly isDuplicate?: boolean;
  send(): Promise<Pick<Reply, 'meaning'>>;
}

export type Other = (context: Context) => Promise<Bystander | undefined>;

const isWork = (call: Call): boolean => hasData(call) && !call.isPoll;

/** The same entry on another item, or its duplicate where the origin has only one. */
export const nextRequest: Other = async ({ plain, requester }) => {
  const entry = entryIn(plain);
  const isDuplicate = entry.origin.isRewound === true;
  return { name: entry.name, calls: callsOf(plain).filter(isWork), isDuplicate, send: await requester.fresh(entry) };
};

export const someRead: Other = async ({ plain, subject, requester, recorder }) => {
  const entry = entryIn(plain);
  const [ownRead] = isRecordedWrite(entry) ? entry.reads : [];
  const read = entry.origin.isRewound ? (ownRead ?? subject.allReads?.[0]) : subject.read?.(plain);
  if (read === undefined) return undefined;
  const send = 'origin' in read ? await requester.fresh(read) : () => requester.send(read.invoke);
  await recorder.begin();
  await send();
  await recorder.rest(0);
  return { name: read.name, calls: recorder.trace.filter(isWork).slice(0, 1), send };
};

/**
 * Holds a call of the entry while another request runs. That one has stalled if it makes a call only after the release.
 * @param leastMs the time of the hold, where the other request does not end
 */
export async function holdBeside(
  context: Context,
  point: Call,
  prepare: Other,
  leastMs = 0,
): Promise<(Attempt & { readonly wasAnswered: boolean }) | null> {
  const { recorder, requester, sampler, plain } = context;
  const other = await prepare(context);
  if (other === undefined) return null;
  const { tookMs, quietMs } = await requester.profileOf(entryIn(plain));
  const execution = await sampler.begin(plain.scenario);
  // The response is held, since a provider would close a connection on which no request arrives.
  const { request, isTrapped } = await sendIntoTrap(context, point, 'hold', execution.send);
  if (!isTrapped) return null;
  const before = [...recorder.trace];
  const holdMs = Math.max(leastMs, WAITS.hold.stalledMs + 2 * (tookMs + quietMs));
  const { second, wasAnswered, lacking } = await runBeside(context, other, holdMs);
  const meanwhile = recorder.trace.slice(before.length);
  const releasedNs = recorder.nowMs * 1e6;
  await recorder.tap.release('deliver');
  const [reply] = await Promise.all([request, second]);
  recorder.touch();
  await execution.rest();
  await recorder.rest(quietMs + (lacking.length > 0 ? WAITS.call.ms + 2 * tookMs : 0));

  const late = recorder.trace.filter(({ startNs }) => startNs > releasedNs);
  const dueOfHeld = (call: Call): number => Math.max(0, countOf(call, callsOf(plain)) - countOf(call, before));
  const stalled = lacking.find((call) => countOf(call, late) > dueOfHeld(call));
  const steps: readonly Step[] = [
    requestStep(0, reply, execution.words),
    ...callSteps(before, () => 0),
    { lane: 0, kind: 'fault', text: 'gets no answer' },
    { lane: 1, kind: 'request', text: other.name },
    ...callSteps(meanwhile, () => 1),
    { lane: 0, kind: 'fault', text: 'released' },
    ...callSteps(stalled ? [stalled] : [], () => 1),
  ];
  return {
    event: `${point.dependency} did not answer "${brief(point)}"`,
    violations: judgeSymptoms(stalled && { rule: 'stalled-work', subject: point.dependency, stalled }),
    lanes: [`A: ${reply.entry.name}`, `B: ${other.name}`],
    steps,
    wasAnswered,
  };
}

/** `lacking`: the calls that the other request has not made in time, without a sound reason. */
async function runBeside(context: Context, other: Bystander, holdMs: number) {
  const { recorder, stores } = context;
  const { length } = recorder.trace;
  let meaning: Reply['meaning'] | undefined;
  const second = other.send().then((reply) => (meaning = reply.meaning));
  second.catch(() => undefined);
  const isAnswered = (): boolean => meaning !== undefined && meaning !== 'timeout';
  const made = (call: Call): number => countOf(call, recorder.trace.slice(length));
  const lacking = () => other.calls.filter((call) => made(call) < call.occurrence);
  const isOver = async (): Promise<boolean> => {
    const isDone =
      isAnswered() && !(['ok', 'elsewhere'].includes(meaning!) && lacking().some(({ isOfJob }) => isOfJob));
    return isDone || (recorder.pending.length > 0 && stores.hasLockWait());
  };
  const hasEnded = await recorder.until('stall', isOver, holdMs, 'the timeout of an unanswered call (promises.within)');
  // An open call waits in its dependency, and a repeated one tries for a lock.
  const isBusy =
    recorder.pending.some((call) => isWork(call) || call.to === recorder.trapped?.to) ||
    other.calls.some((call) => made(call) > 2 * countOf(call, other.calls));
  const waitsForOriginal = other.isDuplicate && (!isAnswered() || changesOneItem(context));
  return { second, wasAnswered: isAnswered(), lacking: hasEnded || isBusy || waitsForOriginal ? [] : lacking() };
}

/** The jobs of one item may have to keep their order. */
function changesOneItem({ plain }: Context): boolean {
  const kinds = firstSampleOf(plain)
    .facts.filter((fact) => !isSent(fact) && !fact.isOfQueueLibrary)
    .map(({ kind }) => kind);
  return kinds.includes('changed') && !kinds.includes('added');
}
