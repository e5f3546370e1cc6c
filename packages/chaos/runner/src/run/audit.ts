import { hostname, userInfo } from 'node:os';
import { type ChaosTestResults, type Experiment, fitted, fittedToRun, namesBehind } from '@qflow/core';
import type { RunRequest } from '../request/request.ts';
import type { Io } from '../terminal/io.ts';

/** The facts for the audit record that the experiments cannot know. The variables are those of GitHub, GitLab and Jenkins. */
export function auditOf(request: RunRequest, variables: Io['environment']): ChaosTestResults['run']['audit'] {
  const build = variables.QFLOW_CHAOS_BUILD || checkoutOf(request, variables);
  return {
    actor: variables.QFLOW_CHAOS_ACTOR || variables.GITHUB_ACTOR || variables.GITLAB_USER_LOGIN || userName(),
    machine: hostname(),
    ...(build ? { build } : {}),
    ...(request.config !== undefined && { config: request.config }),
    production: request.production !== undefined,
    objectives: request.objectives,
    omitted: omittedFrom(request),
    ...(request.accept.length > 0 && { accept: [...request.accept] }),
  };
}

/** A system that runs already was not built from the job's commit. */
const checkoutOf = ({ target }: RunRequest, variables: Io['environment']): string | undefined =>
  target.attached === undefined ? variables.GITHUB_SHA || variables.CI_COMMIT_SHA || variables.GIT_COMMIT : undefined;

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    // The user of a container often has no name.
    return `uid ${process.getuid?.()}`;
  }
}

function omittedFrom(request: RunRequest) {
  const chosen = new Set(request.experiments.flatMap(({ name }) => namesBehind(name)));
  return request.known
    .filter(({ name }) => !chosen.has(name))
    .map((experiment) => ({ id: experiment.name, reason: whyOmitted(experiment, request) }));
}

function whyOmitted(experiment: Experiment, request: RunRequest): string {
  if (typeof fitted(experiment, request) === 'string') return 'does not fit this target or environment';
  const guarded = fittedToRun(experiment, request);
  return typeof guarded === 'string' ? guarded : 'not part of this run';
}
