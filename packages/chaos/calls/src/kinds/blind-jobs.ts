import { traitsOf } from '@qflow/protocols';
import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { FollowUp } from '../cases/subject.ts';
import { LETTERS } from '../instruments/harness/execution.ts';
import { isJob } from '../instruments/harness/profile.ts';
import type { Reference } from '../instruments/harness/reference.ts';
import { callsOf, entryIn } from '../instruments/harness/reference.ts';
import { sendIntoTrap } from '../instruments/harness/trapped.ts';
import { brief, type Call } from '../instruments/trace/call.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import type { Context } from './attempts/context.ts';
import { judged } from './attempts/judged.ts';
import { caseRequest } from './attempts/request.ts';
import type { AtCall, Kind } from './kind.ts';
import { writtenBy } from './races/holds.ts';
import { Script } from './races/script.ts';

/** @property serial the runs in which the second request follows the job @property point the job's last write to a table of that request */
type Overtaken = {
  readonly pair: FollowUp;
  readonly serial: Reference;
  readonly jobAlone: Reference;
  readonly point: Call;
};

/**
 * Lets the next request on a row overtake the write of a job. A job that never looks at its row overwrites that request whenever it
 * runs last, so the other races take this for a serial order.
 */
export const blindJobs: Kind<AtCall<{ pair: number }>, { overtaken: readonly Overtaken[] }> = {
  name: 'blind-jobs',
  noun: 'requests that overtake a job',
  description: 'Lets the next request on a row overtake the write of a job. The job must not overwrite that request.',
  suites: ['races'],
  needs: ['background'],
  runsLast: true,
  async learn({ subject, plain, sampler, requester }) {
    const overtaken: Overtaken[] = [];
    const hasJob = callsOf(plain).some(isJob) && !requester.gateBefore(entryIn(plain));
    for (const pair of (hasJob && subject.followUps?.()) || []) {
      if (!pair.entries[1].follows || requester.gateBefore(pair.entries[1])) continue;
      const serial = await sampler.reference(pair, [0, 1], 2);
      const written = writtenBy(callsOf(serial, 1).filter(({ isOfJob }) => !isOfJob));
      const point = callsOf(serial).findLast(
        ({ isOfJob, isPoll, kind, writes, protocol }) =>
          isOfJob &&
          !isPoll &&
          kind === 'write' &&
          traitsOf(protocol).effect === 'stores' &&
          writes.some((one) => written.has(one)),
      );
      if (point) overtaken.push({ pair, serial, point, jobAlone: await sampler.reference(pair, [0], 1) });
    }
    return { overtaken };
  },
  plan: ({ overtaken = [] }) =>
    overtaken.map(({ point, pair: { names } }, pair) => ({
      call: nameOfCall(point),
      fault: `overtaken by ${names[1]}`,
      point,
      pair,
      rank: 1,
    })),
  caseOf({ pair }, context, { overtaken }) {
    const one = overtaken[pair]!;
    return {
      requests: [0, 1].map((lane) => caseRequest(context, one.pair, callsOf(one.serial, lane), lane)),
      attempt: context.verifier.checked(() => overtake(context, one), false),
      relearn: () => context.sampler.extend(one.serial, 2),
    };
  },
};

async function overtake(context: Context, { pair, serial, jobAlone, point }: Overtaken): Promise<Attempt | null> {
  const { sampler, verifier } = context;
  const execution = await sampler.begin(pair);
  const stored = async () => sampler.linesOf(await execution.observeStores());
  const { request, isTrapped } = await sendIntoTrap(context, point, 'hold-request', execution.send);
  if (!isTrapped) return null;
  const first = await request;
  const script = new Script(context, execution.words).request(0, first).calls(0).response(0, first);
  const atHold = await stored();
  const second = execution.send(1);
  second.catch(() => undefined);
  await script.hold(0, () => execution.replies[1], WAITS.hold.mostMs, pair.names[1]);
  const midJob = { atHold, atRelease: await stored() };
  await script.request(1, second).calls(1).release(0);
  const reply = await second;
  await execution.rest();
  const steps = await script.response(1, reply).calls(0).steps;

  const look = async () =>
    judged(context, {
      of: 'overtaken-job',
      found: await stored(),
      expected: sampler.effectOf(serial),
      jobAlone: sampler.effectOf(jobAlone),
      midJob,
    });
  return {
    event: `the job of A (${pair.names[0]}) was held before "${brief(point)}" while B (${pair.names[1]}) ran`,
    violations: reply.outcome === 'accepted' ? await verifier.untilRight(look) : [],
    lanes: pair.names.map((name, lane) => `${LETTERS[lane]}: ${name}`),
    steps,
  };
}
