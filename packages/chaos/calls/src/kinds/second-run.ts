import type { Attempt, CaseSpec } from '../cases/case.ts';
import { compared, type Violation } from '../cases/violation.ts';
import { compare } from '../instruments/effects/compare.ts';
import { isSent } from '../instruments/effects/roles.ts';
import { entryIn, firstSampleOf } from '../instruments/harness/sampler.ts';
import type { Context } from './attempts/context.ts';
import { requestOf } from './attempts/request.ts';
import { LANES_OF_COMMAND } from './faults/command.ts';
import { sendAndRest } from './faults/write.ts';
import type { Kind } from './kind.ts';

/** Without any fault. A scheduler may fire twice, and so do two machines with the same crontab. */
export const secondRun: Kind<CaseSpec, { sends: boolean }> = {
  name: 'second-run',
  noun: 'the second run of a command',
  description: 'Runs a command twice without a fault. A repeated mail or charge is a note.',
  suites: ['calls'],
  needs: [],
  learn: async ({ plain }) => ({ sends: firstSampleOf(plain).facts.some(isSent) }),
  plan: ({ sends }) => (sends ? [{ call: 'the command, run twice', fault: 'none', rank: -1 }] : []),
  caseOf: (_, context) => ({
    requests: [requestOf(context)],
    occasion: `${entryIn(context.plain).name} runs twice`,
    attempt: context.verifier.checked(() => runTwice(context), false),
  }),
};

async function runTwice(context: Context): Promise<Attempt> {
  const { sampler, plain } = context;
  const execution = await sampler.begin(plain.scenario);
  async function run() {
    const steps = await sendAndRest(context, execution);
    return { steps, sent: sampler.linesOf((await execution.observeStores()).filter(isSent)) };
  }
  const first = await run();
  const second = await run();
  // Other calls are for the next rows of a batch.
  const repeats = compare(first.sent, second.sent).extra.filter(({ text }) =>
    first.sent.some((one) => one.text === text),
  );
  const violation: Violation = {
    rule: 'repeated-run',
    repeats,
    ...compared({ missing: [], extra: repeats }, 'after one run'),
  };
  return {
    event: `${entryIn(plain).name} ran twice, without any fault`,
    violations: repeats.length > 0 ? [violation] : [],
    steps: [...first.steps, ...second.steps],
    lanes: LANES_OF_COMMAND,
  };
}
