import { compared, type Violation } from '../../cases/violation.ts';
import { STEP } from '../../instruments/effects/facts.ts';
import { fieldsOf } from '../../instruments/effects/fields.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isWrittenBy } from '../../instruments/effects/roles.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import { isJob } from '../../instruments/harness/profile.ts';
import { callsOf, entryIn, replyIn } from '../../instruments/harness/sampler.ts';
import { untilTrapped } from '../../instruments/harness/trapped.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { sees } from '../../instruments/trace/timers.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import type { Context } from '../attempts/context.ts';
import { type JobStates, judgeJobState, type Shown } from './job-states.ts';
import type { FaultFreeRuns } from './oracle.ts';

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

/** A job that has not done its work is sound if its read says so. @param found the effect that has raised the violation */
export async function judgeJobEnd(
  context: Context,
  { jobStates, expected }: { readonly jobStates?: JobStates | undefined; expected(): FaultFreeRuns },
  execution: Execution,
  violation: Violation,
  found: readonly Line[],
): Promise<readonly Violation[]> {
  if (
    !jobStates ||
    !execution.replies[0]?.progress ||
    (violation.rule !== 'lost-job' && violation.rule !== 'incomplete')
  )
    return [violation];
  const { shown, isPromised } = await progressOf(context, execution);
  const end = judgeJobState(shown, jobStates);
  if (end !== 'failed')
    return [violation.rule === 'lost-job' && end.length > 0 ? { ...violation, stuckAt: end } : violation];
  const { calls, whole, grader } = expected();
  const isOfJobAlone = ({ fact }: Line): boolean => {
    const writers = calls.filter((call) => call.isDurable && isWrittenBy(fact, call));
    return writers.length > 0 && writers.every(isJob);
  };
  const done = whole.filter((line) => isOfJobAlone(line) && found.some(({ text }) => text === line.text));
  const left = grader.grade(done, []).missing;
  // A balance that a failed job has moved is wrong, whatever the job says.
  const isWrong = (line: Line): boolean =>
    grader.isInsistedOn(line) || [...line.fields.values()].some((text) => text.startsWith(STEP));
  if (!isPromised || left.some(isWrong)) return [violation];
  return left.length === 0 ? [] : [{ rule: 'failed-job', left, ...compared(violation.mismatch) }];
}
