import type { Attempt, Case } from '../../cases/case.ts';
import { recordsAttempt } from '../../instruments/effects/attempts.ts';
import { compare, pairsIn } from '../../instruments/effects/compare.ts';
import { isRetried, redeliveryOf } from '../../instruments/harness/entry.ts';
import { callsOf, entryIn, replyIn } from '../../instruments/harness/sampler.ts';
import { type Call, commonTo, isOneOf } from '../../instruments/trace/call.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { type Context, once } from '../attempts/context.ts';
import { learnJobStates } from './job-end.ts';
import type { JobStates } from './job-states.ts';
import type { FaultFreeRuns } from './oracle.ts';

/** The fault-free behaviour of one request, which its cases are compared with. */
export interface Model {
  readonly isRetried: boolean;
  /** Durable calls that the request makes only after a pause, as at the start of a rate limit's window. */
  readonly afterPause: readonly Call[];
  readonly jobStates?: JobStates | undefined;
  /** The status that a repeat gets. */
  readonly repeatCode: number;
  /** Under the present masks. */
  expected(): FaultFreeRuns & { readonly isIdempotent: boolean };
  relearn(): Promise<void>;
}

export type FaultContext = Context & { readonly model: Model };

export const modelOf = once(async (context): Promise<Model> => {
  const { sampler, plain } = context;
  const { scenario } = plain;
  const calls = callsOf(plain);
  const { effectOf } = sampler;
  // Each fork begins with the same memory and rows, and `relearn` takes more runs before a failure counts.
  const runs = context.sandbox?.forks ? 1 : 2;
  const none = await sampler.reference(scenario, [], runs);
  const twice = await sampler.reference(scenario, [0, 0], runs);
  const repeat = replyIn(twice);
  return {
    afterPause: await callsAfterPause(context),
    isRetried: isRetried(entryIn(plain)) || redeliveryOf(entryIn(plain)) === 'declared',
    jobStates: await learnJobStates(context),
    repeatCode: repeat.code,
    expected() {
      const whole = effectOf(plain);
      const ofNone = effectOf(none);
      const ofTwice = effectOf(twice);
      const leftovers = repeat.outcome === 'accepted' ? [] : pairsIn(compare(whole, ofTwice));
      const ofRefusal = leftovers.filter((pair) => recordsAttempt(pair, whole, calls));
      const grader = sampler.graderFor({ after: 'fault', outcomes: [whole, ofNone], ofRefusal });
      return { calls, whole, none: ofNone, twice: ofTwice, grader, isIdempotent: grader.matches(whole, ofTwice) };
    },
    async relearn() {
      for (const reference of [plain, none, twice]) await sampler.extend(reference, reference === plain ? 3 : 3 - runs);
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
