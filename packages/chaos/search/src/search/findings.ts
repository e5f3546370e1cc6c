import { failedChecks, Misuse, printRerun, type Rerun } from '@qflow/core';
import { describeScenario, type Scenario } from './scenario.ts';
import type { Run, Session } from './session.ts';
import { shrink } from './shrink.ts';

/** The runs of one experiment that failed the same check. */
export interface Finding {
  readonly experiment: string;
  readonly check: string;
  readonly reason: string;
  readonly runs: readonly string[];
  readonly again: string;
  readonly faults?: string;
  readonly file?: string;
  /** `again` as data, where it runs that file. */
  readonly rerun?: Rerun;
  /** Of fresh runs of the saved experiment. */
  readonly repeats?: { readonly failed: number; readonly of: number };
}

const REPEATS = 5;

export const describeRepeats = ({ repeats }: Pick<Finding, 'repeats'>): string =>
  repeats?.of ? `Failed again in ${repeats.failed} of ${repeats.of} runs.` : 'It was not run again.';

/** The finding of a group of runs, from its first. A generated scenario is shrunk, repeated and saved. */
export async function findingOf(
  { scenario, result: first }: Run,
  runs: readonly string[],
  number: number,
  session: Session,
  say: (line: string) => void,
): Promise<Finding> {
  const check = failedChecks(first)[0]!;
  const finding = { experiment: scenario.base, check, reason: first.reason, runs, again: first.replay };
  if (!session.request.draws) return finding;
  const { shrinkWithinMs } = session.request;
  let { reason } = finding;
  let trials = 0;
  async function fails(candidate: Scenario): Promise<boolean> {
    try {
      const { result } = await session.run(candidate, `search/shrink-${number}-${++trials}`, true);
      const isAlike = failedChecks(result).includes(check);
      if (isAlike) reason = result.reason;
      say(`  ${result.verdict.padEnd(12)} ${describeScenario(candidate)}`);
      return isAlike;
    } catch (thrown) {
      // An entry may refer to one that the candidate has left out.
      if (thrown instanceof Misuse) return false;
      throw thrown;
    }
  }

  let smallest = scenario;
  const repeats = { failed: 0, of: 0 };
  if (shrinkWithinMs > 0 && session.stopped === null) {
    say(`Shrinking ${runs[0]} (${check}) for up to ${shrinkWithinMs / 1_000} s`);
    const endMs = performance.now() + shrinkWithinMs;
    smallest = await shrink(scenario, fails, () => session.stopped !== null || performance.now() >= endMs);
    // The runs that chose this scenario would overstate its rate.
    say(`Repeating it ${REPEATS} times`);
    while (repeats.of < REPEATS && session.stopped === null) {
      const hasFailed = await fails(smallest);
      if (hasFailed) repeats.failed += 1;
      if (hasFailed || session.stopped === null) repeats.of += 1;
    }
  }
  const words = check.toLowerCase().match(/[a-z]+/g) ?? ['failure'];
  const name = [...words, number].join('-');
  const file = `failures/${name}.yaml`;
  const rerun = session.save(smallest, `found/${name}`, file, [reason, describeRepeats({ repeats })]);
  return { ...finding, reason, faults: describeScenario(smallest), file, repeats, rerun, again: printRerun(rerun) };
}
