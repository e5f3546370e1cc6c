import { type Alarm, compared, minorIn } from '../cases/alarm.ts';
import type { Attempt, Case } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { requestOf } from '../cases/request.ts';
import type { Verifier } from '../cases/verifier.ts';
import { linesIn } from '../effects/compare.ts';
import { firstWorkOf } from '../harness/deferral.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { type Profile, QUIET_MS } from '../harness/profile.ts';
import { sendIntoTrap } from '../harness/trapped.ts';
import { brief, hasData, keyOf, type Point } from '../trace/point.ts';
import { Script } from './script.ts';

/** A lease may end within this time, unless `promises.within` gives another. A longer hold meets the usual timeouts of queries. */
const LEASE_MS = 4_000;
/** A worker that is cut off from its queue cannot renew its lease. */
const CUT_OFF_SHARE = 0.5;

interface Context {
  readonly harness: Harness;
  readonly verifier: Verifier;
  readonly plain: Reference;
}

/** Holds a job until the next tick or a second delivery runs it again. */
export async function overlapsOf(context: Context): Promise<readonly Case[]> {
  const { harness, verifier, plain } = context;
  const { operation } = plain.scenario.requests[0]!;
  const profile = await harness.requester.profileOf(operation);
  const { poll, callsOfJobs } = profile;
  const queue = callsOfJobs.find(({ isBlocking }) => isBlocking);
  if ((poll ?? queue) === undefined) return [];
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
  const ticksMs = poll === undefined ? 0 : 2 * harness.recorder.background.periodMs([poll]) + QUIET_MS.atFirst;
  const leaseMs = Math.max(ticksMs, harness.application.requests.promises?.within ?? LEASE_MS);
  let comesAgain = false;
  await verifier.checked(async () => {
    comesAgain = (await overlap(context, profile, points.at(-1)!, leaseMs))?.againMs !== undefined;
    return { event: '', alarms: [], lanes: [], steps: [] };
  }, true)();
  if (!comesAgain && poll === undefined) {
    harness.leaveOut(
      `two deliveries of the job of ${operation.name}`,
      `its queue gave no second one within ${leaseMs / 1_000} s; shorten its lease for the test`,
    );
    return [];
  }
  return points.map((point) => ({
    call: nameOfCall(point),
    fault: poll === undefined ? 'with a second delivery' : 'with the next tick',
    point,
    rank: 1,
    requests: [requestOf(context, plain)],
    attempt: verifier.checked(
      async () =>
        judged(context, await overlap(context, profile, point, comesAgain ? leaseMs : ticksMs), point, ticksMs),
      true,
    ),
    relearn: () => harness.extend(plain, 3),
  }));
}

/** `againMs`: the time after which the job began a second time. */
async function overlap({ harness, plain }: Context, profile: Profile, point: Point, withinMs: number) {
  const { recorder } = harness;
  const execution = await harness.begin(plain.scenario);
  const { request, isTrapped } = await sendIntoTrap(harness, point, 'hold', () => execution.send(0));
  if (!isTrapped) return null;
  const what = 'a held job to be run again';
  const reply = await request;
  const script = new Script(harness, execution.words).request(0, reply).calls(0).response(0, reply);
  const [heldAt, heldMs, { from }] = [recorder.trace.length, recorder.nowMs, recorder.trapped!];
  const work = keyOf(firstWorkOf(profile) ?? point);
  function again(): number | undefined {
    const second = [...recorder.trace.slice(heldAt), ...recorder.pending].find((call) => keyOf(call) === work);
    // The calls of a timer that works in every tick are in no trace.
    const atMs = profile.jobs.length === 0 ? recorder.background.lastMsOf(point) : (second?.startNs ?? 0) / 1e6;
    return atMs > recorder.trapped!.startNs / 1e6 ? atMs : undefined;
  }
  const queue = profile.callsOfJobs.find(({ isBlocking, dependency }) => isBlocking && dependency !== point.dependency);
  if (queue !== undefined) {
    // A broker that counts acknowledgements takes its message back at once.
    const cutMs = recorder.reading.unacknowledged ? 0 : CUT_OFF_SHARE * withinMs;
    await recorder.tap.disconnect([from], { to: recorder.serviceOf(queue.to).nodes });
    await recorder.until(again, cutMs, what);
    await recorder.tap.disconnect([]);
  }
  await recorder.until(again, heldMs + withinMs - recorder.nowMs, what);
  const second = again();
  recorder.touch();
  const isDone = () =>
    profile.jobs.length > 0 &&
    profile.jobs.every((job) => recorder.trace.slice(heldAt).some((call) => keyOf(call) === keyOf(job)));
  await script.hold(
    0,
    () => second === undefined || isDone() || recorder.quietMs > profile.quietMs,
    harness.requester.withinMs,
    what,
  );
  await script.calls(1).release(0);
  await recorder.rest(profile.quietMs);
  await execution.rest();
  // A worker may exit over the loss of its queue, and `calls` judges that.
  if (queue !== undefined) await harness.processes.newExits();
  return { execution, steps: await script.calls(0).steps, againMs: second && second - heldMs };
}

async function judged(
  { harness, verifier, plain }: Context,
  run: Awaited<ReturnType<typeof overlap>>,
  point: Point,
  ticksMs: number,
): Promise<Attempt | null> {
  if (run === null) return null;
  const { execution, steps, againMs } = run;
  // A timer that takes no work twice is sound. A queue that has given no second delivery has tested nothing.
  const isSkipped = againMs === undefined && ticksMs === 0;
  if (isSkipped) harness.leaveOut(`a second delivery after "${brief(point)}"`, 'the queue gave none during that hold');
  const look = async (): Promise<readonly Alarm[]> => {
    const whole = harness.linesOf(plain.samples[0]!.facts);
    const grader = harness.graderFor({ after: 'fault', outcomes: [whole] });
    const mismatch = grader.grade(whole, harness.linesOf(await execution.observe()));
    if (linesIn(mismatch).length === 0) return minorIn(mismatch);
    // A queue delivers at least once on purpose. Two ticks that take the same work have no such excuse.
    return againMs! > ticksMs && mismatch.missing.length === 0 && mismatch.extra.every(grader.isMessage)
      ? [{ rule: 'repeated-message', repeats: mismatch.extra, ...compared(mismatch) }]
      : [{ rule: 'overlapping-jobs', ...compared(mismatch, 'with one run') }];
  };
  return {
    event: `a job was held after "${brief(point)}" until ${ticksMs === 0 ? 'its queue delivered it again' : 'a later tick ran it too'}`,
    alarms: againMs === undefined ? [] : await verifier.untilRight(look),
    isSkipped,
    lanes: ['A: the request and its job', 'B: the same job again'],
    steps,
  };
}
