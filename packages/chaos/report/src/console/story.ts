import type { ExperimentResult } from '@qflow/core';
import { storyOf } from '../story/story.ts';

/** What happened, each part with the word that leads it: what was done, what was seen, what came of it. */
export function storyLines(detail: ExperimentResult): readonly string[] {
  const { done, seen, after } = storyOf(detail);
  return [`done:  ${done}`, `seen:  ${seen}`, ...(after === '' ? [] : [`after: ${after}`])];
}
