import { readFileSync } from 'node:fs';
import {
  type CaseFinding,
  type ChaosTestResults,
  type CheckResult,
  type ExperimentResult,
  resultSchema,
} from '@qflow/core';

const fixture = resultSchema.parse(
  JSON.parse(readFileSync(new URL('../../fixtures/result.json', import.meta.url), 'utf8')),
);

/** A run of one experiment with cases. */
export function runWith(keys: Partial<ExperimentResult>): ChaosTestResults {
  const detail = { ...fixture.nodeFailure.details[0]!, id: 'calls/traffic', faults: [], cases: [], ...keys };
  return {
    ...fixture,
    ...(keys.endpoints && { endpoints: keys.endpoints }),
    nodeFailure: { ...fixture.nodeFailure, details: [detail], failurePoints: [] },
    networkPartition: fixture.byzantineNode,
  };
}

/** A failed check with one finding, whose texts hold `name`. */
export function failedWith(name: string, keys: Partial<CaseFinding> = {}): CheckResult {
  const finding: CaseFinding = {
    type: 'finding',
    id: `id-${name}`,
    title: `POST /${name} doubles a row`,
    cause: 'doubled',
    cases: [`case-${name}`],
    endpoints: [`POST /${name}`],
    summary: 'two rows',
    cure: 'Use an upsert.',
    lanes: [],
    steps: [],
    comparedWith: 'A, then B',
    differences: [],
    ...keys,
  };
  return { name: 'serial-order', verdict: 'fail', reason: finding.summary, evidence: [finding] };
}
