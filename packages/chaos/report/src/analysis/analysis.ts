import type { Analysis, ChaosTestResults } from '@qflow/core';
import { detailsOf } from '../details.ts';
import { recommendationsOf } from './recommendations.ts';
import { resilienceScore } from './score.ts';

/** What follows from a result. It stands in `result.json` too, so that every reader has the same. */
export const analysisOf = (result: ChaosTestResults): Analysis => ({
  resilienceScore: resilienceScore(result),
  // Results of earlier releases have their advice only here, not in their checks.
  recommendations:
    result.analysis?.recommendations ?? detailsOf(result).flatMap((detail) => [...recommendationsOf(detail)]),
});
