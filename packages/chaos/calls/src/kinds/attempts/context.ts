import type { Subject } from '../../cases/subject.ts';
import { getOrInsert } from '../../instruments/get-or-insert.ts';
import type { Reference } from '../../instruments/harness/reference.ts';
import { entryIn } from '../../instruments/harness/reference.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import type { Timer } from '../../instruments/trace/timers.ts';
import type { Budget } from './budget.ts';
import type { Verifier } from './verifier.ts';

/** All that the cases of one subject work with. */
export interface Context extends Sampling {
  readonly subject: Subject;
  readonly budget: Budget;
  /** The runs of its entry without a fault. */
  readonly plain: Reference;
  readonly verifier: Verifier;
}

/** Lets several kinds share what one of them has learnt about a subject. */
export function once<Result>(learn: (context: Context) => Result): (context: Context) => Result {
  const results = new WeakMap<Context, Result>();
  return (context) => getOrInsert(results, context, () => learn(context));
}

/** None for an entry before which a job is put off, since that would stop its timer. */
export const timersBeside = ({ requester, recorder, plain }: Context): readonly Timer[] =>
  requester.gateBefore(entryIn(plain)) ? [] : recorder.timers;
