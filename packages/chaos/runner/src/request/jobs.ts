import { Misuse, needsOf } from '@qflow/core';
import { applicationOf } from '@qflow/systems';
import type { RunRequest } from './request.ts';

/** @throws Misuse where two experiments would disturb each other */
export function checkJobs({ jobs, target, environment, experiments, production }: RunRequest): void {
  if ((jobs ?? 1) === 1) return;
  const { deployments, tests } = applicationOf(target)?.application.hosting ?? {};
  // Where the workers of tests turn out to have none, the run goes on with one worker.
  const mayHaveSandbox = tests !== undefined;
  const wide = experiments.find(
    (one) => needsOf(one).includes('resources.cpu') || one.timeline.some(({ fault }) => fault.commands !== undefined),
  );
  const why =
    deployments === undefined || production !== undefined
      ? 'only an application that the run starts as processes can be deployed twice'
      : (deployments.whyNotTwo(environment.name, mayHaveSandbox) ??
        (wide && `the faults of ${wide.name} may reach other deployments`));
  if (why) throw new Misuse('--jobs', `--jobs ${jobs}: ${why}. Leave it out, or use --shard on several machines`);
}
