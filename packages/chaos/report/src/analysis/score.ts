import type { ChaosTestResults, ExperimentResult, MeasuredMetric } from '@qflow/core';
import { isSimulatedPass } from '../attempts.ts';
import { detailsOf } from '../details.ts';

const definition =
  'Mean over the experiments that were begun, from 0 to 100: nothing unless one passed; for a pass 50, and up to 50 more by the share of operations that were served under faults. Runs without faults, passes from a simulated attempt and experiments that could not be run are left out.';

/**
 * One number for how a system came through. Whatever shows nothing counts like a failure, so that a verdict that is lost never
 * raises it.
 */
export function resilienceScore(result: ChaosTestResults): MeasuredMetric {
  const harmed = detailsOf(result).filter((detail) => detail.verdict !== 'not-runnable' && !isUnharmedPass(detail));
  const counted = harmed.filter((detail) => !isSimulatedPass(detail));
  const base = { unit: 'of 100', n: counted.length, interval: null, definition };
  if (harmed.length === 0) return { ...base, value: null, reason: 'no fault was injected' };
  if (counted.length === 0) return { ...base, value: null, reason: 'all passes are from simulated attempts' };
  const sum = counted.reduce((total, detail) => total + pointsOf(detail), 0);
  // Rounded down: only a perfect run is perfect.
  return { ...base, value: Math.floor(sum / counted.length + 1e-9) };
}

function pointsOf(detail: ExperimentResult): number {
  if (detail.verdict !== 'pass') return 0;
  return 50 + 50 * Math.min(1, Math.max(0, detail.metrics.availability?.value ?? 0));
}

const isUnharmedPass = ({ verdict, faults }: ExperimentResult): boolean =>
  verdict === 'pass' && !faults.some(({ injectedAtMs, proof }) => injectedAtMs !== null && proof.proved);
