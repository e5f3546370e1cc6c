import { toleratedFaults } from '@qflow/engine';
import type { GroupKey } from '@qflow/ports';

/** How many of n validators have to sign. */
export const thresholds = (validators: number): Record<GroupKey, number> => ({
  quorum: validators - toleratedFaults(validators),
  result: toleratedFaults(validators) + 1,
});
