import type { CheckResult, ExperimentResult } from '@qflow/core';
import { storyOf } from '../story/story.ts';
import { trailOf } from '../story/trail.ts';

/** What happened, each part with the word that leads it: what was done, what was seen, what came of it. */
export function storyLines(detail: ExperimentResult): readonly string[] {
  const { done, seen, after, breaches } = storyOf(detail);
  const check = breaches[0]?.check;
  const trail = check === undefined ? [] : trailLines(check);
  const cure =
    check?.advice !== undefined && (trail.length > 0 || detail.id.startsWith('app/')) ? [`cure:  ${check.advice}`] : [];
  return [`done:  ${done}`, `seen:  ${seen}`, ...trail, ...(after === '' ? [] : [`after: ${after}`]), ...cure];
}

export function trailLines(check: CheckResult): readonly string[] {
  const { requests, logs } = trailOf(check);
  return [...requests.map((line) => `sent:  ${line}`), ...logs.map((line) => `log:   ${line}`)];
}
