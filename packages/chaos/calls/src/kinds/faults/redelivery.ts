import type { Step } from '../../cases/steps.ts';
import { compared, minorViolation, type Violation } from '../../cases/violation.ts';
import { linesIn, type Mismatch, storedIn } from '../../instruments/effects/compare.ts';
import type { Grader } from '../../instruments/effects/grader.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isNamedMessage, isNamedNotice } from '../../instruments/effects/names.ts';
import { isError } from '../../instruments/effects/status.ts';
import { type Reply, redeliveryOf } from '../../instruments/harness/entry.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import type { Context } from '../attempts/context.ts';
import { stepsOfRequest } from './inject.ts';

/** Sends the first entry once more. The effect has to stay as it is, or become whole. @param whole the effect without that */
export async function deliverAgain(context: Context, execution: Execution, whole: readonly Line[]) {
  const { sampler, recorder, verifier } = context;
  const grader = sampler.graderFor({ after: 'fault', outcomes: [whole], others: sampler.effectOf(context.plain) });
  const before = sampler.linesOf(await execution.observe());
  await recorder.begin();
  const reply = await execution.complete(0);
  const steps: readonly Step[] = [
    { lane: 0, kind: 'note', text: 'the sender delivers it again' },
    ...stepsOfRequest(context, reply, execution.words),
  ];
  const violations = await verifier.untilRight(async () => {
    const found = sampler.linesOf(await execution.observe());
    return judgeRedelivery(reply, grader.grade(grader.matches(before, found) ? before : whole, found), whole, grader);
  });
  return { violations, steps };
}

function judgeRedelivery(
  reply: Reply,
  mismatch: Mismatch,
  whole: readonly Line[],
  grader: Grader,
): readonly Violation[] {
  const endpoint = reply.entry.name;
  const redelivery = redeliveryOf(reply.entry);
  // Many receivers keep each delivery in a table of events, beside the data that they change once.
  const isOfEvents = (line: Line): boolean =>
    isNamedMessage(line.fact) && !isNamedNotice(line.fact) && !grader.isInsistedOn(line);
  const stored = storedIn(linesIn(mismatch));
  if (linesIn(mismatch).length === 0)
    return isError(reply) ? [{ rule: 'blocked-retry', status: reply.code, ...compared(mismatch) }] : [];
  const evidence = compared(mismatch, 'with one delivery');
  if (stored.length > 0 && stored.every(isOfEvents) && !storedIn(whole).every(isOfEvents))
    return [minorViolation('name', mismatch, evidence.comparedWith)];
  return [
    redelivery === 'declared'
      ? { rule: 'redelivery', ...evidence }
      : { rule: 'possible-redelivery', endpoint, ...evidence },
  ];
}
