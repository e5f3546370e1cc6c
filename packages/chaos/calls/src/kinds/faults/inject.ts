import type { CaseStep, Trap } from '@qflow/core';
import { callSteps, requestStep, responseStep } from '../../cases/steps.ts';
import type { Reply } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { sendIntoTrap } from '../../instruments/harness/trapped.ts';
import type { Words } from '../../instruments/harness/words.ts';
import { brief, type Call, isSame } from '../../instruments/trace/call.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { type CallFault, isKill } from './plan.ts';

const actions: Partial<Record<CallFault, Trap['action']>> = {
  cut: 'cut',
  error: 'error',
  outage: 'drop',
  'killed before': 'drop',
};

/** A command calls over the links of the first server. */
export const isOfEntry = ({ requester }: Instruments, { from, isOfJob }: Call): boolean =>
  !isOfJob && from === requester.servers[0]!.name;

/** Sends a request, with a fault at one of its calls. Null: the call was not made. */
export async function inject(
  context: Instruments,
  point: Call,
  fault: CallFault,
  send: () => Promise<Reply>,
): Promise<Reply | null> {
  const { recorder, processes, application, requester, waits, commands } = context;
  const { tap } = recorder;
  const { request, isTrapped } = await sendIntoTrap(context, point, actions[fault] ?? 'hold', send);
  if (!isTrapped) return null;
  const { from, to } = recorder.trapped!;
  if (fault === 'slow') await recorder.rest(WAITS.fault.slowMs + requester.longestQuietMs, 'fault');
  if (fault === 'killed before') await recorder.listen('fault', WAITS.fault.sentMs);
  if (fault === 'outage') {
    await tap.disconnect([from], { to: recorder.serviceOf(to).nodes, sparesIdle: true });
    await tap.release('lose');
    await waits.sleep('fault', WAITS.fault.outageMs, request);
    await tap.disconnect([]);
  } else if (!isKill(fault)) {
    await tap.release(fault === 'lost' ? 'lose' : 'deliver');
  } else if (commands.isRunning && isOfEntry(context, point)) {
    await commands.kill();
    await tap.release('lose');
  } else if (application.requests.restarts === false) {
    await tap.disconnect([from]);
    await tap.release('lose');
    await waits.sleep('fault', WAITS.fault.disconnectedMs, point.isOfJob ? undefined : request);
    await tap.disconnect([]);
  } else {
    await processes.kill(from, () => Promise.all([tap.release('lose'), ...(point.isOfJob ? [] : [request])]));
  }
  const reply = await request;
  recorder.touch();
  return reply;
}

/** @param calls those of the request without a fault @param command the one that has made the call */
export function describeFault(
  { application }: Instruments,
  point: Call,
  fault: CallFault,
  calls: readonly Call[] = [],
  command?: string,
) {
  const caller = command ?? point.caller;
  const { dependency } = point;
  const call = `"${brief(point)}"`;
  const next = calls
    .slice(calls.findIndex((one) => isSame(one, point)) + 1 || calls.length)
    .find((one) => one.caller === point.caller && one.isDurable);
  const between = `after ${call}${next === undefined ? '' : `, before "${brief(next)}"`}`;
  const death = application.requests.restarts === false && !command ? 'lost all its connections' : 'died';
  return {
    cut: { event: `${caller} lost its connection to ${dependency} at ${call}`, mark: 'the connection is cut' },
    error: { event: `${caller} got an error from ${dependency} for ${call}`, mark: `${dependency} returns an error` },
    lost: { event: `${dependency} carried out ${call}, and ${caller} lost the response`, mark: 'the response is lost' },
    killed: { event: `${caller} ${death} ${between}`, mark: `${caller} ${death}` },
    'killed before': { event: `${caller} ${death} before ${call}`, mark: `${caller} ${death}` },
    outage: { event: `${dependency} was down for ${caller} from ${call} on`, mark: `${dependency} is down` },
    slow: { event: `${caller} was slow ${between}`, mark: `${caller} waits` },
  }[fault];
}

/** The present trace, with the request in one lane and its jobs in the other. */
export function stepsOfRequest({ recorder }: Instruments, reply: Reply, words: Words, mark = ''): readonly CaseStep[] {
  const { trace, trapped } = recorder;
  const laneOf = ({ isOfJob }: Call) => (isOfJob ? 1 : 0);
  const faultAt = trapped === undefined ? 0 : trace.indexOf(trapped) + 1;
  const responseAt = trace.findLastIndex(({ isOfJob }) => !isOfJob) + 1;
  const early = Math.min(faultAt, responseAt);
  const late = Math.max(faultAt, responseAt);
  const stepsOf = (calls: readonly Call[]) =>
    callSteps(calls, laneOf, (call) => call === trapped || call.kind === 'write');
  const fault: readonly CaseStep[] =
    trapped === undefined ? [] : [{ lane: laneOf(trapped), kind: 'fault', text: mark }];
  const response = [responseStep(0, reply, words)];
  return [
    requestStep(0, reply, words),
    ...stepsOf(trace.slice(0, early)),
    ...(faultAt <= responseAt ? fault : response),
    ...stepsOf(trace.slice(early, late)),
    ...(faultAt <= responseAt ? response : fault),
    // A new process reads much that has nothing to do with the request.
    ...stepsOf(trace.slice(late).filter(({ writes }) => writes.length > 0)),
  ];
}

export const LANES = ['the request', 'in the background'];
