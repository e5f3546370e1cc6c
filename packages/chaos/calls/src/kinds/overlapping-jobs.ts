import { type Attempt, NOTHING } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { firstWorkOf } from '../instruments/harness/deferral.ts';
import { callsOf, entryIn } from '../instruments/harness/reference.ts';
import { sendIntoTrap } from '../instruments/harness/trapped.ts';
import { brief, type Call, hasData, keyOf } from '../instruments/trace/call.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import type { Context } from './attempts/context.ts';
import { judged } from './attempts/judged.ts';
import { requestOf } from './attempts/request.ts';
import type { AtCall, Kind } from './kind.ts';
import { Script } from './races/script.ts';

/** A worker that is cut off from its queue cannot renew its lease. */
const CUT_OFF_SHARE = 0.5;

/** @property ticksMs the time of two ticks, and 0 for a queue */
type Overlap = { readonly point: Call; readonly holdsMs: number; readonly ticksMs: number };

export const overlappingJobs: Kind<AtCall<Overlap>, { overlaps: readonly Overlap[] }> = {
  name: 'overlapping-jobs',
  noun: 'races of a job with itself',
  description:
    'Holds a job until the next tick or a second delivery runs it again. The two runs must have the effect of one.',
  suites: ['races'],
  needs: ['background'],
  learn: async (context) => ({ overlaps: await overlapsOf(context) }),
  plan: ({ overlaps = [] }) =>
    overlaps.map((one) => ({
      call: nameOfCall(one.point),
      fault: one.ticksMs === 0 ? 'with a second delivery' : 'with the next tick',
      rank: 1,
      ...one,
    })),
  caseOf: (spec, context) => ({
    requests: [requestOf(context)],
    attempt: context.verifier.checked(() => attemptOf(context, spec), true),
    relearn: () => context.sampler.extend(context.plain, 3),
  }),
};

async function overlapsOf(context: Context): Promise<readonly Overlap[]> {
  const { requester, verifier, plain } = context;
  const { poll, callsOfJobs } = await requester.profileOf(entryIn(plain));
  const queue = callsOfJobs.find(({ isBlocking }) => isBlocking);
  if ((poll ?? queue) === undefined || requester.gateBefore(entryIn(plain))) return [];
  const own = callsOf(plain).filter(
    (call) => call.isOfJob && hasData(call) && !call.isBlocking && call.occurrence <= 2,
  );
  const calls = [...(poll === undefined || own.some((call) => keyOf(call) === keyOf(poll)) ? [] : [poll]), ...own];
  const beside = calls.filter(({ dependency }) => dependency !== queue?.dependency);
  // After its last write a job is done, unless its queue still waits for a word.
  const points = (beside.length > 0 ? beside : calls).filter(
    (call) =>
      (call.isOfTimer && !call.isDurable) || calls.slice(calls.indexOf(call) + 1).some(({ isDurable }) => isDurable),
  );
  if (points.length === 0) return [];
  const ticksMs = poll === undefined ? 0 : 2 * context.recorder.background.periodMs([poll]) + WAITS.firstJob.ms;
  const leaseMs = Math.max(ticksMs, context.application.requests.promises?.within ?? WAITS.lease.ms);
  let comesAgain = false;
  await verifier.checked(async () => {
    comesAgain = (await overlap(context, points.at(-1)!, leaseMs))?.againMs !== undefined;
    return NOTHING;
  }, true)();
  if (!comesAgain && poll === undefined) {
    // A queue without acknowledgements has no lease, and never delivers twice.
    const isAcknowledged = beside.length > 0 && calls.some((call) => call.isDurable && !beside.includes(call));
    context.log[isAcknowledged ? 'miss' : 'leaveOut'](
      `two deliveries of the job of ${entryIn(plain).name}`,
      `its queue gave no second one within ${leaseMs / 1_000} s; shorten its lease for the test`,
    );
    return [];
  }
  return points.map((point) => ({ point, ticksMs, holdsMs: comesAgain ? leaseMs : ticksMs }));
}

/** `againMs`: the time after which the job began a second time. */
async function overlap(context: Context, point: Call, withinMs: number) {
  const { recorder, requester, sampler, plain } = context;
  const profile = await requester.profileOf(entryIn(plain));
  const execution = await sampler.begin(plain.scenario);
  const { request, isTrapped } = await sendIntoTrap(context, point, 'hold', execution.send);
  if (!isTrapped) return null;
  const what = 'a held job to be run again';
  const reply = await request;
  const script = new Script(context, execution.words).request(0, reply).calls(0).response(0, reply);
  const heldAt = recorder.trace.length;
  const heldMs = recorder.nowMs;
  const { from, startNs } = recorder.trapped!;
  const work = keyOf(firstWorkOf(profile) ?? point);
  function again(): number | undefined {
    const second = [...recorder.trace.slice(heldAt), ...recorder.pending].find((call) => keyOf(call) === work);
    // The calls of a timer that works in every tick are in no trace.
    const atMs = profile.jobs.length === 0 ? recorder.background.lastMsOf(point) : (second?.startNs ?? 0) / 1e6;
    return atMs > startNs / 1e6 ? atMs : undefined;
  }
  const queue = profile.callsOfJobs.find(({ isBlocking, dependency }) => isBlocking && dependency !== point.dependency);
  if (queue !== undefined) {
    // A broker that counts acknowledgements takes its message back at once.
    const cutMs = recorder.reading.unacknowledged ? 0 : CUT_OFF_SHARE * withinMs;
    await recorder.tap.disconnect([from], { to: recorder.serviceOf(queue.to).nodes });
    await recorder.until('lease', again, cutMs, what);
    await recorder.tap.disconnect([]);
  }
  await recorder.until('lease', again, heldMs + withinMs - recorder.nowMs, what);
  const second = again();
  recorder.touch();
  const isDone = () =>
    profile.jobs.length > 0 &&
    profile.jobs.every((job) => recorder.trace.slice(heldAt).some((call) => keyOf(call) === keyOf(job)));
  await script.hold(
    0,
    () => second === undefined || isDone() || recorder.quietMs > profile.quietMs,
    requester.withinMs,
    what,
  );
  await script.calls(1).release(0);
  await recorder.rest(profile.quietMs);
  await execution.rest();
  // A worker may exit over the loss of its queue, and `calls` judges that.
  if (queue !== undefined) await context.processes.newExits();
  return { execution, steps: await script.calls(0).steps, againMs: second && second - heldMs };
}

async function attemptOf(context: Context, { point, holdsMs, ticksMs }: Overlap): Promise<Attempt | null> {
  const { sampler, verifier, plain } = context;
  const run = await overlap(context, point, holdsMs);
  if (run === null) return null;
  const { execution, steps, againMs } = run;
  // A timer that takes no work twice is sound. A queue that has given no second delivery has tested nothing.
  const isSkipped = againMs === undefined && ticksMs === 0;
  if (isSkipped) context.log.miss(`a second delivery after "${brief(point)}"`, 'the queue gave none during that hold');
  const look = async () =>
    judged(context, {
      of: 'overlap',
      expected: sampler.effectOf(plain),
      found: sampler.linesOf(await execution.observe()),
      calls: callsOf(plain),
      isRedelivered: againMs! > ticksMs,
    });
  return {
    event: `a job was held after "${brief(point)}" until ${ticksMs === 0 ? 'its queue delivered it again' : 'a later tick ran it too'}`,
    violations: againMs === undefined ? [] : await verifier.untilRight(look),
    isSkipped,
    lanes: ['A: the request and its job', 'B: the same job again'],
    steps,
  };
}
