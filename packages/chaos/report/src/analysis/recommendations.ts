import type { ExperimentResult, Recommendation } from '@qflow/core';
import { breachesOf } from '../story/breach.ts';
import { readable } from '../story/wording.ts';
import { availabilityRecommendations } from './poor-availability.ts';

/** What to do next, each with the evidence that it follows from. Silent where the evidence does not point anywhere. */
export function recommendationsOf(detail: ExperimentResult): readonly Recommendation[] {
  const { id: experiment, artefacts, residue, checks, verdict } = detail;
  const file = artefacts.history ?? 'the history';
  const fromBreaches = breachesOf(detail).flatMap((breach): readonly Recommendation[] => {
    const what = breach.check.advice;
    if (what === undefined) return [];
    const lines = linesOf(breach.check.evidence);
    const where = lines === null ? '' : ` (${file}, events ${lines[0]} to ${lines[1]})`;
    return [{ experiment, what, because: `${breach.check.name}: ${breach.sentence}${where}` }];
  });
  const fromResidue = residue.map(({ what, remedy }) => ({
    experiment,
    what: `Clean up: ${remedy}`,
    because: `left behind: ${readable(what)}`,
  }));
  const starved = checks.find(({ isHostStarved }) => isHostStarved);
  const fromHost =
    verdict === 'inconclusive' && starved !== undefined
      ? [
          {
            experiment,
            what: 'Run it again while the machine has free cores.',
            because: `${starved.name}: ${readable(starved.reason!)}`,
          },
        ]
      : [];
  return [...fromBreaches, ...availabilityRecommendations(detail), ...fromResidue, ...fromHost];
}

/** From which event of the history to which the evidence reaches; null where it names none. */
function linesOf(evidence: readonly unknown[]): readonly [number, number] | null {
  const indices = evidence.flatMap((line) => {
    const { index } = (line ?? {}) as { readonly index?: unknown };
    return typeof index === 'number' ? [index] : [];
  });
  return indices.length === 0 ? null : [Math.min(...indices), Math.max(...indices)];
}
