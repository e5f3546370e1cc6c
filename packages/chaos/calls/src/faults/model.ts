import { holesIn } from '@qflow/systems';
import type { Verifier } from '../cases/verifier.ts';
import { compare, pairsIn } from '../effects/compare.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { commonTo, isSame, type Point } from '../trace/point.ts';
import type { Expected } from './oracle.ts';

/** A case that misses its call tries again after at least this time. */
const PAUSE_MS = 1_200;

/** The fault-free behaviour of one request, which its cases are compared with. */
export interface Model {
  readonly plain: Reference;
  /** The description says that clients repeat it, by `retried` or by an idempotency key. */
  readonly isRetried: boolean;
  /** Durable calls that the request makes only after a pause, as at the start of a rate limit's window. */
  readonly afterPause: readonly Point[];
  /** The status that a repeat gets. */
  readonly repeatStatus: number;
  /** Under the present masks. */
  expected(): Expected & { readonly isIdempotent: boolean };
  relearn(): Promise<void>;
}

export interface FaultContext {
  readonly harness: Harness;
  readonly verifier: Verifier;
  readonly model: Model;
}

export async function learnModel(harness: Harness, plain: Reference): Promise<Model> {
  const { scenario } = plain;
  const calls = callsOf(plain);
  const [none, twice] = [await harness.reference(scenario, [], 2), await harness.reference(scenario, [0, 0], 2)];
  const linesOf = ({ samples }: Reference) => harness.linesOf(samples[0]!.facts);
  const repeat = twice.samples[0]!.replies[0]!;
  const { isRetried, write } = scenario.requests[0]!.operation;
  const headers = Object.entries({ ...harness.application.requests.headers, ...write.headers });
  return {
    plain,
    afterPause: await callsAfterPause(harness, plain),
    isRetried: isRetried || headers.some(([name, value]) => /idempoten/i.test(name) && holesIn(value).length > 0),
    repeatStatus: repeat.status,
    expected() {
      const [whole, ofNone, ofTwice] = [linesOf(plain), linesOf(none), linesOf(twice)];
      const ofRefusal = repeat.kind === 'accepted' ? [] : pairsIn(compare(whole, ofTwice));
      const grader = harness.graderFor({ after: 'fault', outcomes: [whole, ofNone], ofRefusal });
      return { calls, whole, none: ofNone, twice: ofTwice, grader, isIdempotent: grader.matches(whole, ofTwice) };
    },
    async relearn() {
      for (const reference of [plain, none, twice]) await harness.extend(reference, reference === plain ? 3 : 1);
    },
  };
}

/** The first use of an operation follows the idle time. A call of that use counts if it comes again after another pause. */
async function callsAfterPause(harness: Harness, plain: Reference): Promise<readonly Point[]> {
  const { requester, recorder, learnt } = harness;
  const { operation } = plain.scenario.requests[0]!;
  const { calls } = learnt.watched.get(operation.name) ?? (await requester.profileOf(operation));
  const rare = calls.filter(
    (call) => call.isDurable && !call.isOfJob && !callsOf(plain).some((one) => isSame(one, call)),
  );
  if (rare.length === 0) return [];
  await recorder.until(() => false, PAUSE_MS);
  const execution = await harness.begin(plain.scenario);
  await execution.send(0);
  await execution.rest();
  return commonTo([recorder.trace, rare]);
}
