import type { CheckResult, ExperimentResult } from '@qflow/core';
import { isOfApplication } from '../details.ts';
import { seenIn, storyOf } from '../story/story.ts';
import { trailOf } from '../story/trail.ts';

/** What happened, each part with the word that leads it. Every further failed check follows with its own evidence and cure. */
export function storyLines(detail: ExperimentResult): readonly string[] {
  const { done, seen, after, breaches } = storyOf(detail);
  const trails = breaches.map(({ check }) => trailLines(check));
  const cureOf = (place: number): readonly string[] => {
    const advice = breaches[place]?.check.advice;
    return advice !== undefined && (trails[place]!.length > 0 || isOfApplication(detail)) ? [`cure:  ${advice}`] : [];
  };
  // Checks that fail on the same item have the same lines.
  const newAt = (place: number) =>
    trails.slice(0, place).some((trail) => `${trail}` === `${trails[place]}`) ? [] : trails[place]!;
  return [
    `done:  ${done}`,
    `seen:  ${seen}`,
    ...(trails[0] ?? []),
    ...(after === '' ? [] : [`after: ${after}`]),
    ...cureOf(0),
    ...breaches.flatMap((breach, place) =>
      place === 0 ? [] : [`also:  ${breach.check.name}: ${seenIn(breach, detail)}`, ...newAt(place), ...cureOf(place)],
    ),
  ];
}

export function trailLines(check: CheckResult): readonly string[] {
  const { requests, logs } = trailOf(check);
  return [...requests.map((line) => `sent:  ${line}`), ...logs.map((line) => `log:   ${line}`)];
}
