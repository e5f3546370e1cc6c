import type { Attempt, CaseSpec } from '../cases/case.ts';
import type { Step } from '../cases/steps.ts';
import type { FollowUp } from '../cases/subject.ts';
import { type Entry, isRecordedWrite, isRetried, NotServed, redeliveryOf } from '../instruments/harness/entry.ts';
import type { Execution } from '../instruments/harness/execution.ts';
import type { Reference } from '../instruments/harness/reference.ts';
import { callsOf, entryIn } from '../instruments/harness/reference.ts';
import type { Context } from './attempts/context.ts';
import { judged } from './attempts/judged.ts';
import { caseRequest } from './attempts/request.ts';
import { LANES } from './faults/inject.ts';
import { deliverAgain } from './faults/redelivery.ts';
import { sendAndRest } from './faults/write.ts';
import type { Kind } from './kind.ts';

/** @property usual the runs without the second delivery, or in the usual order @property later the name of the request that follows the event */
type Delivery = { readonly usual: Reference; readonly later?: string; readonly isSwapped?: true };

/**
 * Delivers an event again after its success and after a later request on its rows, and swaps two events. The race with its duplicate
 * delivers it during the first delivery, and each fault is followed by another.
 */
export const redeliveries: Kind<CaseSpec & { delivery: number }, { deliveries: readonly Delivery[] }> = {
  name: 'redeliveries',
  noun: 'second deliveries of events',
  description:
    'Delivers a webhook again after its success and after a later request on its rows, and swaps two events.',
  suites: ['calls'],
  needs: [],
  async learn(context) {
    const { subject, plain } = context;
    const entry = entryIn(plain);
    const isEvent = redeliveryOf(entry) !== undefined;
    const isOfTest = isRecordedWrite(entry) && entry.test !== undefined;
    const deliveries: Delivery[] = isEvent && !isRetried(entry) && subject.share !== 'pairs' ? [{ usual: plain }] : [];
    for (const followUp of ((isEvent || isOfTest) && subject.followUps?.()) || [])
      if (redeliveryOf(followUp.entries[0])) deliveries.push(...(await deliveriesIn(context, followUp)));
    return { deliveries };
  },
  plan: ({ deliveries = [] }) =>
    deliveries.map(({ later = 'its success', isSwapped }, delivery) => ({
      call: `the event, after ${later}`,
      fault: isSwapped ? 'delivered late' : 'delivered again',
      rank: 0,
      delivery,
    })),
  caseOf({ delivery }, context, { deliveries }) {
    const one = deliveries[delivery]!;
    return {
      requests: [caseRequest(context, one.usual.scenario, callsOf(context.plain))],
      attempt: context.verifier.checked(() => (one.isSwapped ? swap : redeliver)(context, one), false),
      relearn: () => context.sampler.extend(one.usual, 2),
    };
  },
};

async function deliveriesIn({ sampler, requester, log }: Context, followUp: FollowUp): Promise<readonly Delivery[]> {
  const {
    afterFirst,
    names: [name, later],
  } = followUp;
  const [first, second] = followUp.entries as [Entry, Entry];
  const all: Delivery[] = [];
  try {
    // A receiver that fetches the present state relies on its provider, and a mock has not heard of the user's request.
    const asksProvider = (await requester.profileOf(first)).calls.some(({ http, kind }) => http && kind === 'read');
    if (asksProvider && !redeliveryOf(second)) return [];
    all.push({
      later,
      usual: await sampler.reference(
        { ...followUp, origin: afterFirst ?? followUp.origin },
        afterFirst ? [1] : [0, 1],
        2,
      ),
    });
    if (redeliveryOf(second) && (afterFirst || !second.follows))
      all.push({
        later,
        isSwapped: true,
        usual: afterFirst ? await sampler.reference(followUp, [0, 1], 2) : all[0]!.usual,
      });
  } catch (thrown) {
    if (!(thrown instanceof NotServed)) throw thrown;
    log.miss(`${name} after ${later}`, thrown.message);
  }
  return all.filter(({ usual }) => usual.samples.every(({ replies }) => replies[1]?.outcome === 'accepted'));
}

async function sendInTurn(context: Context, execution: Execution, order: readonly number[]): Promise<readonly Step[]> {
  const steps: Step[] = [];
  for (const lane of order) steps.push(...(await sendAndRest(context, execution, lane)));
  return steps;
}

async function redeliver(context: Context, { usual, later = 'its success' }: Delivery): Promise<Attempt> {
  const execution = await context.sampler.begin(usual.scenario);
  const earlier = await sendInTurn(context, execution, usual.order);
  const { violations, steps } = await deliverAgain(context, execution, context.sampler.effectOf(usual));
  return {
    event: `the event was delivered again after ${later}`,
    violations,
    steps: [...earlier, ...steps],
    lanes: LANES,
  };
}

export async function swap(context: Context, { usual, later }: Delivery): Promise<Attempt> {
  const { sampler, verifier } = context;
  const execution = await sampler.begin(usual.scenario);
  const steps = [...(await sendInTurn(context, execution, [1, 0]))];
  // A receiver may refuse an early event, since its sender tries again.
  if (execution.replyTo(1).outcome !== 'accepted') steps.push(...(await sendInTurn(context, execution, [1])));
  const violations = await verifier.untilRight(async () =>
    judged(context, {
      of: 'late-event',
      expected: sampler.effectOf(usual),
      found: sampler.linesOf(await execution.observeStores()),
      others: sampler.effectOf(context.plain),
    }),
  );
  return { event: `the event arrived only after ${later}`, violations, steps, lanes: LANES };
}
