import type { CheckResult, ExperimentResult } from '@qflow/core';
import { storyOfCheck } from '../story/story.ts';
import { trailOf } from '../story/trail.ts';

/** What happened, each part with the word that leads it. @param check the failed check to tell of, if there is one */
export function storyLines(detail: ExperimentResult, check?: CheckResult): readonly string[] {
  const { done, seen, after } = storyOfCheck(detail, check);
  const trail = check === undefined ? [] : trailLines(check);
  return [
    `done:  ${done}`,
    `seen:  ${seen}`,
    ...trail,
    ...(after === '' ? [] : [`after: ${after}`]),
    ...(check?.advice === undefined ? [] : [`cure:  ${check.advice}`]),
  ];
}

export function reuseLines({ reuse }: ExperimentResult): readonly string[] {
  if (reuse?.reused === undefined) return [];
  const after = reuse.after.join(', ') || 'the trial';
  return [`reuse: ${reuse.reused.verdict} after ${after}; ${reuse.fresh?.verdict} on a fresh deployment`];
}

export function trailLines(check: CheckResult): readonly string[] {
  const { requests, logs } = trailOf(check);
  return [...requests.map((line) => `sent:  ${line}`), ...logs.map((line) => `log:   ${line}`)];
}
