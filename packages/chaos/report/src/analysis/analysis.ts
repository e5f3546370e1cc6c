import type { Analysis, ChaosTestResults } from '@qflow/core';
import { isOfEndpoints, overviewOf, partialLineOf } from '../cases/overview.ts';
import { detailsOf } from '../details.ts';
import { recommendationsOf } from './recommendations.ts';
import { resilienceScore } from './score.ts';

/** What follows from a result. It stands in `result.json` too, so that every reader has the same. */
export const analysisOf = (result: ChaosTestResults): Analysis => ({
  ...((isOfEndpoints(result) || partialLineOf(result)) && { overview: overviewOf(result).line }),
  resilienceScore: resilienceScore(result),
  // A stored result keeps the advice that it was written with.
  recommendations:
    result.analysis?.recommendations ?? detailsOf(result).flatMap((detail) => [...recommendationsOf(detail)]),
});
