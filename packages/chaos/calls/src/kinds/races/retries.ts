import { callSteps, responseStep, type Step } from '../../cases/steps.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';

/** A task that has put its work off in a race, as at a lock, gets its retries once both runs have ended. */
export async function retryAfterRace({ recorder }: Sampling, execution: Execution): Promise<readonly Step[]> {
  const steps: Step[] = [];
  for (const lane of [0, 1] as const) {
    if (!execution.replies[lane]?.comesAgain) continue;
    const from = recorder.trace.length;
    const reply = await execution.complete(lane);
    steps.push(
      { lane, kind: 'note', text: 'its queue delivers it again' },
      ...callSteps(
        recorder.trace.slice(from),
        () => lane,
        ({ kind }) => kind === 'write',
      ),
      responseStep(lane, reply, execution.words),
    );
  }
  return steps;
}
