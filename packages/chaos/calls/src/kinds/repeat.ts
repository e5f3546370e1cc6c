import type { Attempt, CaseSpec } from '../cases/case.ts';
import { isRetried } from '../instruments/harness/entry.ts';
import { entryIn } from '../instruments/harness/reference.ts';
import { judged } from './attempts/judged.ts';
import { requestOf } from './attempts/request.ts';
import { quotaOfFaults } from './call-faults.ts';
import { LANES } from './faults/inject.ts';
import { type FaultContext, faultCase, type Model, modelOf } from './faults/model.ts';
import { sendAndRest } from './faults/write.ts';
import type { Kind } from './kind.ts';

/** Without any fault. A request that clients repeat must count once, and the refusal of any other must leak nothing. */
export const repeat: Kind<CaseSpec, Model> = {
  name: 'repeat',
  noun: 'requests that are sent twice',
  description: 'Sends a request twice without a fault. A request that clients retry must count once.',
  suites: ['calls'],
  needs: [],
  learn: modelOf,
  plan: () => [{ call: 'the request, sent twice', fault: 'none', rank: 0, whenBrief: { quota: quotaOfFaults } }],
  caseOf: (_, context, model) => ({ requests: [requestOf(context)], ...faultCase(context, model, sendTwice) }),
};

async function sendTwice(context: FaultContext): Promise<Attempt> {
  const { sampler, plain, model, verifier } = context;
  const execution = await sampler.begin(plain.scenario);
  const steps = [...(await sendAndRest(context, execution)), ...(await sendAndRest(context, execution))];
  const violations = await verifier.untilRight(async () =>
    isRetried(entryIn(plain))
      ? judged(context, { of: 'repeat', runs: model.runs(), found: sampler.linesOf(await execution.observe()) })
      : [],
  );
  return { event: 'the client sent the request twice, without any fault', violations, steps, lanes: LANES };
}
