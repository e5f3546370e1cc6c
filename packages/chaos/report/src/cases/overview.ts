import { type ChaosTestResults, failsRun, hasVerdict, type Level } from '@qflow/core';
import { detailsOf, worstFirst } from '../details.ts';
import { findingsOfRun, levelCounts } from '../findings/wording.ts';
import { counted } from '../quantities.ts';

const words = {
  pass: 'Passed',
  fail: 'Failed',
  inconclusive: 'Inconclusive',
  aborted: 'Aborted',
  'not-runnable': 'Not runnable',
} as const;

/** Whether a run has only the cases of tests or of traffic. */
export function isOfEndpoints(result: ChaosTestResults): boolean {
  const details = detailsOf(result);
  return details.length > 0 && details.every(({ endpoints }) => endpoints !== undefined);
}

/** The verdict of such a run, its findings, and its endpoints. @param failsFrom the lowest level that fails it */
export function overviewOf(result: ChaosTestResults, failsFrom?: Level) {
  const findings = findingsOfRun(result);
  const worst = worstFirst(detailsOf(result))[0]!.verdict;
  const hasFailed = worst !== 'aborted' && findings.some((one) => failsRun(one, failsFrom));
  const isOpen = worst === 'pass' && result.exitCode === 3;
  const verdict = hasFailed ? 'fail' : isOpen ? 'inconclusive' : worst;
  const { endpoints = [] } = result;
  const chosen = endpoints.filter(({ cause }) => cause !== 'skip' && cause !== 'not-selected');
  const noun = chosen.length < endpoints.length ? 'selected endpoint' : 'endpoint';
  const reach = `${chosen.filter(hasVerdict).length} of ${counted(chosen.length, noun)} tested`;
  const word = verdict === 'fail' && !hasFailed && failsFrom === 'wrong-data' ? 'No wrong data' : words[verdict];
  return { verdict, word, counts: levelCounts(findings), reach } as const;
}
