import { runFileFormat, runFileVersion } from '@qflow/core';
import type { RunOrder, RunReport } from '@qflow/runner';

/** A run that did not come to its end has shown nothing. */
export function lostReport(order: RunOrder, thrown: unknown): RunReport {
  const cause = 'the run was lost';
  const reason = `${cause}: ${thrown instanceof Error ? thrown.message : String(thrown)}`;
  return {
    file: {
      format: runFileFormat,
      formatVersion: runFileVersion,
      program: order.program,
      experiment: order.experiment,
      environment: 'simulation',
      target: { name: order.target, version: 'unknown' },
      seed: order.seed,
      settings: order.settings,
      rules: order.rules,
      configuration: typeof order.configuration === 'string' ? null : order.configuration,
      timeline: [],
      outcome: { verdict: 'inconclusive', reason, failedChecks: [], fingerprint: null },
    },
    failure: null,
    cause,
    failsAlike: false,
    checks: [],
    availability: null,
    faults: [],
    marks: [],
    features: [],
    hasResidue: false,
    isLost: true,
    virtualMs: 0,
  };
}
