import type { ChaosTestResults, ChaosVerdict } from '@qflow/core';
import { repeatCounts } from './attempts.ts';
import { isOfEndpoints, overviewOf, partialLineOf } from './cases/overview.ts';
import { detailsOf } from './details.ts';
import { listed } from './story/wording.ts';

const alone: Readonly<Record<ChaosVerdict, string>> = {
  fail: 'failed',
  aborted: 'was aborted',
  inconclusive: 'was inconclusive',
  pass: 'passed',
  'not-runnable': 'could not be run here',
};

/** How it ended, in a few words: how many of how many, by the worst of them. */
export function headline(result: ChaosTestResults): string {
  const repeats = repeatCounts(detailsOf(result));
  return repeats.length === 0 ? verdictCounts(result) : `${verdictCounts(result)}, with ${listed(repeats)}`;
}

function verdictCounts(result: ChaosTestResults): string {
  const partial = partialLineOf(result);
  if (partial !== undefined) return partial;
  if (isOfEndpoints(result)) {
    const { word, counts } = overviewOf(result);
    return `${word}: ${counts}`;
  }
  const { totalTests, passed, failed, aborted, inconclusive, notRunnable } = result.summary;
  if (totalTests === 1) {
    const [verdict] = detailsOf(result).map((detail) => detail.verdict);
    return `The experiment ${verdict === undefined ? 'left no verdict' : alone[verdict]}`;
  }
  const of = `of ${totalTests} experiments`;
  if (failed > 0) return `${failed} ${of} failed`;
  if (aborted > 0) return `${aborted} ${of} ${aborted === 1 ? 'was' : 'were'} aborted`;
  if (inconclusive > 0) return `${passed} passed, ${inconclusive} inconclusive`;
  if (passed === 0) return `None ${of} could be run here`;
  return notRunnable > 0 ? `${passed} passed, ${notRunnable} not runnable` : `${passed} ${of} passed`;
}
