import { fieldsOf } from '../../instruments/effects/fields.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import { isJob } from '../../instruments/harness/profile.ts';
import { callsOf, entryIn, replyIn } from '../../instruments/harness/reference.ts';
import { untilTrapped } from '../../instruments/harness/trapped.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { sees } from '../../instruments/trace/timers.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import type { JobEnd, JobStates, Shown } from '../../judge/record.ts';
import type { Context } from '../attempts/context.ts';

/** Each takes a run. With more, a state that none has shown could pass for an error's. */
const MOST_STEPS = 8;

async function progressOf({ requester }: Context, { replies: [reply], words }: Execution) {
  const { meaning, body, isPromised = true } = await requester.send(reply!.progress!);
  const fields = [...fieldsOf(meaning === 'ok' ? body : {}, words)].filter(([, { length }]) => length === 1);
  const shown: Shown = new Map(fields.map(([path, [value]]) => [path, value!]));
  return { shown, isPromised };
}

/** Reads before each write of a job to the store that its read queries, and at its end. Undefined: no read follows the job. */
export async function learnJobStates(context: Context): Promise<JobStates | undefined> {
  const { sampler, recorder, requester, plain } = context;
  const writes = callsOf(plain).filter((call) => isJob(call) && !call.isBlocking);
  if (writes.length === 0 || !replyIn(plain).progress || requester.gateBefore(entryIn(plain))) return undefined;
  const [passing, ends]: [Shown[], Shown[]] = [[], []];
  async function watch(point?: Call): Promise<boolean> {
    const execution = await sampler.begin(plain.scenario);
    await recorder.begin(point, 'hold-request');
    const request = execution.send();
    const isMet = point === undefined || (await untilTrapped(context, point, request));
    const { length } = passing;
    const reading = request.then(
      async ({ progress }) => progress && passing.push((await progressOf(context, execution)).shown),
    );
    reading.catch(() => undefined);
    await recorder.until('hold', () => passing.length > length || recorder.reading.isQueuedBehind, WAITS.hold.mostMs);
    await recorder.tap.release('deliver');
    if (!(await reading)) return false;
    await execution.rest([0], true);
    await recorder.begin();
    ends.push((await progressOf(context, execution)).shown);
    await recorder.rest(0);
    return isMet;
  }
  if (!(await watch()) || ends[0]!.size === 0) return undefined;
  const steps = writes.filter((write) => recorder.trace.some((query) => !query.isPoll && sees(query, write)));
  if (steps.length > MOST_STEPS) return undefined;
  for (const point of steps) if (!(await watch(point))) return undefined;
  return { passing, ends };
}

/** The read of a job after a fault. Undefined: no read follows the job. */
export async function jobEndOf(
  context: Context,
  states: JobStates | undefined,
  execution: Execution,
): Promise<JobEnd | undefined> {
  if (states === undefined || !execution.replies[0]?.progress) return undefined;
  return { ...(await progressOf(context, execution)), states };
}
