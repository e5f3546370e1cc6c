import { fewestParts } from '@qflow/core';
import { divisionsOf, type Scenario, type Step } from './scenario.ts';

/** Real runs do not replay, so a candidate is given up only after so many runs without the failure. */
const TRIES = 2;

/** The scenario with the fewest faults, and the plainest moments, that was seen to fail in the same way. */
export async function shrink(
  scenario: Scenario,
  failsOnce: (candidate: Scenario) => Promise<boolean>,
  isOver: () => boolean,
): Promise<Scenario> {
  const refuted = new Set<string>();
  async function fails(candidate: Scenario): Promise<boolean> {
    const key = JSON.stringify(candidate);
    for (let left = refuted.has(key) ? 0 : TRIES; left > 0 && !isOver(); left--) {
      if (await failsOnce(candidate)) return true;
    }
    refuted.add(key);
    return false;
  }
  const fewest = async <Part>(parts: readonly Part[], scenarioOf: (kept: readonly Part[]) => Scenario) =>
    scenarioOf(await fewestParts(parts, (kept) => fails(scenarioOf(kept)), isOver));

  const { configuration, steps } = scenario;
  if (configuration !== undefined) {
    return fewest(configuration.timeline, (kept) => ({
      ...scenario,
      configuration: { ...configuration, timeline: [...kept] },
    }));
  }
  // An overlap with any other step than the original one could exceed the tolerance.
  const alone = (step: Step, kept: readonly Step[]): Step =>
    step.overlaps && !kept.includes(steps[steps.indexOf(step) - 1]!) ? { ...step, overlaps: false } : step;
  let smallest = await fewest(steps, (kept) => ({ ...scenario, steps: kept.map((step) => alone(step, kept)) }));

  for (const [index, step] of smallest.steps.entries()) {
    if (divisionsOf(step).length < 2) continue;
    const before = smallest;
    smallest = await fewest(divisionsOf(step), (divisions) => {
      const forMs = divisions.reduce((sum, division) => sum + division.forMs, 0);
      const kept = { ...step, fault: { ...step.fault, divisions }, forMs };
      return {
        ...before,
        steps: divisions.length === 0 ? before.steps.toSpliced(index, 1) : before.steps.with(index, kept),
      };
    });
    if (smallest.steps.length < before.steps.length) break;
  }

  for (const [index, step] of smallest.steps.entries()) {
    if (step.log === undefined && !step.quiet && !step.overlaps) continue;
    const plain = { ...step, log: undefined, quiet: false, overlaps: false };
    const candidate = { ...smallest, steps: smallest.steps.with(index, plain) };
    // Twice in a row: a lucky hit must not cost the moment that makes the failure repeat.
    if (!isOver() && (await failsOnce(candidate)) && (await failsOnce(candidate))) smallest = candidate;
  }
  return smallest;
}
