import type { ExperimentResult } from '@qflow/core';
import { storyOf } from '../story/story.ts';
import { trailOf } from '../story/trail.ts';

/** What happened, each part with the word that leads it: what was done, what was seen, what came of it. */
export function storyLines(detail: ExperimentResult): readonly string[] {
  const { done, seen, after, breaches } = storyOf(detail);
  const check = breaches[0]?.check;
  const { requests, logs } = trailOf(check ?? { evidence: [] });
  const trail = [...requests.map((line) => `sent:  ${line}`), ...logs.map((line) => `log:   ${line}`)];
  const cure =
    check?.advice !== undefined && (trail.length > 0 || detail.id.startsWith('app/')) ? [`cure:  ${check.advice}`] : [];
  return [`done:  ${done}`, `seen:  ${seen}`, ...trail, ...(after === '' ? [] : [`after: ${after}`]), ...cure];
}
