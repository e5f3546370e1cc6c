// The migration of stored records. Those of 0.7.0 list a pass from a simulated attempt like any other.
import type { ChaosTestResults } from '@qflow/core';
import { type RunRecord, recordOf, simulatedPass } from './record.ts';

/**
 * Brings a record into today's form. Only Qflow falls back to simulation, and a simulated attempt has no figures. The run's result tells
 * whether such a pass was simulated. Where a later run has replaced the result, a pass that should have figures counts as simulated.
 * @param readResult reads the result beside the record, which is large
 */
export function migrateRecord(record: RunRecord, readResult: () => ChaosTestResults | undefined): RunRecord {
  const { definitions, target, environment, settings, experiments } = record;
  if (definitions !== undefined || target.name !== 'qflow' || environment === 'simulation') return record;
  const doubtful = experiments.filter(
    ({ verdict, figures }) => verdict === 'pass' && Object.values(figures).every((figure) => figure === null),
  );
  if (doubtful.length === 0) return record;

  const result = readResult();
  if (result?.run.id === record.id) return { ...record, experiments: recordOf(result).experiments };
  if (settings.metricsCollection === false) return record;
  return {
    ...record,
    experiments: experiments.map((one) => (doubtful.includes(one) ? { ...one, ...simulatedPass } : one)),
  };
}
