import type { Step } from '../../cases/steps.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { redeliveryOf } from '../../instruments/harness/entry.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import { callsOf } from '../../instruments/harness/reference.ts';
import { endOf } from '../../judge/record.ts';
import type { Context } from '../attempts/context.ts';
import { judged } from '../attempts/judged.ts';
import { stepsOfRequest } from './inject.ts';

/** Sends the first entry once more. The effect has to stay as it is, or become whole. @param whole the effect without that */
export async function deliverAgain(context: Context, execution: Execution, whole: readonly Line[]) {
  const { sampler, recorder, verifier } = context;
  const before = sampler.linesOf(await execution.observe());
  await recorder.begin();
  const reply = await execution.complete(0);
  const trace = [...recorder.trace];
  const steps: readonly Step[] = [
    { lane: 0, kind: 'note', text: 'the sender delivers it again' },
    ...stepsOfRequest(context, reply, execution.words),
  ];
  const violations = await verifier.untilRight(async () =>
    judged(context, {
      of: 'redelivery',
      expected: whole,
      before,
      found: sampler.linesOf(await execution.observe()),
      others: sampler.effectOf(context.plain),
      calls: callsOf(context.plain),
      trace,
      reply: endOf(reply),
      endpoint: reply.entry.name,
      isDeclared: redeliveryOf(reply.entry) === 'declared',
    }),
  );
  return { violations, steps };
}
