import type { Attempt, Case } from '../../cases/case.ts';
import { isRetried, redeliveryOf } from '../../instruments/harness/entry.ts';
import { callsOf, entryIn, replyIn } from '../../instruments/harness/reference.ts';
import { type Call, commonTo, isOneOf } from '../../instruments/trace/call.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import type { Grader } from '../../judge/grader.ts';
import { graderOfRuns } from '../../judge/oracles/fault.ts';
import type { FaultFreeRuns, JobStates } from '../../judge/record.ts';
import { type Context, once } from '../attempts/context.ts';
import { graderIn } from '../attempts/judged.ts';
import { learnJobStates } from './job-end.ts';

/** The fault-free behaviour of one request, which its cases are compared with. */
export interface Model {
  readonly isRetried: boolean;
  /** Durable calls that the request makes only after a pause, as at the start of a rate limit's window. */
  readonly afterPause: readonly Call[];
  readonly jobStates?: JobStates | undefined;
  /** The status that a repeat gets. */
  readonly repeatCode: number;
  /** Under the present masks. */
  runs(): FaultFreeRuns;
  /** The same, with the means to compare a state with them. */
  expected(): FaultFreeRuns & { readonly grader: Grader; readonly isIdempotent: boolean };
  relearn(): Promise<void>;
}

export type FaultContext = Context & { readonly model: Model };

export const modelOf = once(async (context): Promise<Model> => {
  const { sampler, plain } = context;
  const { scenario } = plain;
  const calls = callsOf(plain);
  const { effectOf } = sampler;
  // Each fork begins with the same memory and rows, and `relearn` takes more runs before a failure counts.
  const times = context.sandbox?.forks ? 1 : 2;
  const none = await sampler.reference(scenario, [], times);
  const twice = await sampler.reference(scenario, [0, 0], times);
  const repeat = replyIn(twice);
  const runs = (): FaultFreeRuns => ({
    calls,
    whole: effectOf(plain),
    none: effectOf(none),
    twice: effectOf(twice),
    isRepeatRefused: repeat.outcome !== 'accepted',
  });
  return {
    afterPause: await callsAfterPause(context),
    isRetried: isRetried(entryIn(plain)) || redeliveryOf(entryIn(plain)) === 'declared',
    jobStates: await learnJobStates(context),
    repeatCode: repeat.code,
    runs,
    expected() {
      const own = runs();
      const grader = graderOfRuns({ runs: own, graderFor: (grounds) => graderIn(context, grounds) });
      return { ...own, grader, isIdempotent: grader.matches(own.whole, own.twice) };
    },
    async relearn() {
      for (const reference of [plain, none, twice])
        await sampler.extend(reference, reference === plain ? 3 : 3 - times);
    },
  };
});

/** A case after which a plain request has to work. */
export const faultCase = (
  context: Context,
  model: Model,
  attempt: (context: FaultContext) => Promise<Attempt | null>,
): Case => ({
  attempt: context.verifier.checked(() => attempt({ model, ...context }), true),
  relearn: model.relearn,
  recheck: () => context.sampler.extend(context.plain, 1),
});

/** The first use of an entry follows the idle time. A call of that use counts if it comes again after another pause. */
async function callsAfterPause({ requester, recorder, learnt, sampler, plain }: Context): Promise<readonly Call[]> {
  const { calls } = learnt.watched.get(entryIn(plain).name) ?? (await requester.profileOf(entryIn(plain)));
  const rare = calls.filter((call) => call.isDurable && !call.isOfJob && !isOneOf(call, callsOf(plain)));
  if (rare.length === 0) return [];
  // Its cases will miss it at first, and meet it after this pause.
  await recorder.listen('missedCall', WAITS.missedCall.pausesMs[1]);
  await (await sampler.begin(plain.scenario)).complete();
  return commonTo([recorder.trace, rare]);
}
