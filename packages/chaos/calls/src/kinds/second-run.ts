import type { Attempt, CaseSpec } from '../cases/case.ts';
import { isSent } from '../instruments/effects/roles.ts';
import { entryIn, firstSampleOf } from '../instruments/harness/reference.ts';
import type { Context } from './attempts/context.ts';
import { judged } from './attempts/judged.ts';
import { requestOf } from './attempts/request.ts';
import { LANES_OF_COMMAND } from './faults/command.ts';
import { sendAndRest } from './faults/write.ts';
import type { Kind } from './kind.ts';

/** Without any fault. A scheduler may fire twice, and so do two machines with the same crontab. */
export const secondRun: Kind<CaseSpec, { sends: boolean }> = {
  name: 'second-run',
  noun: 'the second run of a command',
  description:
    'Runs a command twice without a fault. A repeated call with an amount is wrong data, and any other is a note.',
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
    return { steps, lines: sampler.linesOf(await execution.observeStores()) };
  }
  const first = await run();
  const second = await run();
  return {
    event: `${entryIn(plain).name} ran twice, without any fault`,
    violations: judged(context, { of: 'second-run', first: first.lines, second: second.lines }),
    steps: [...first.steps, ...second.steps],
    lanes: LANES_OF_COMMAND,
  };
}
