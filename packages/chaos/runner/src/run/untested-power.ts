import { type ExperimentResult, FUSE_DISK } from '@qflow/core';
import type { RunRequest } from '../request/request.ts';

/** A kill leaves the page cache intact, so a pass must not be read as proof that writes are durable. */
export function untestedPowerLine(
  { own, target }: Pick<RunRequest, 'own' | 'target'>,
  results: readonly Pick<ExperimentResult, 'id' | 'verdict' | 'faults' | 'endpoints'>[],
): string | null {
  const verdicts = results.map(({ verdict }) => verdict);
  const wasTried = results.some(({ faults }) =>
    faults.some(({ fault, effective }) => effective !== null && ['power-failure', 'crash-points'].includes(fault)),
  );
  if (own === null || wasTried || !verdicts.includes('pass') || verdicts.includes('fail')) return null;
  // Recorded traffic gives `storage` no load.
  if (results.every(({ endpoints }) => endpoints !== undefined)) return null;
  const remedy = target.offers?.includes(FUSE_DISK) ? ' "qflow-chaos run storage" tests it.' : '';
  return `Power failure was not tested: a killed process keeps its unsynced writes.${remedy}`;
}
