import type { Workload } from '@qflow/core';

type Part = Pick<Workload, 'begin' | 'finalReads'>;

/** There is little to ask about them. */
const SHARE = 0.2;

/**
 * Among the operations of another workload, two seats `approve` a newcomer again and again: too few to let it in. The value is the
 * seat. The answer is `{epoch, approvals}`.
 */
export const withApprovals = (part: Part): Part => ({
  finalReads: () => part.finalReads(),
  begin(random) {
    const next = part.begin(random);
    return (sequence) =>
      random.unit() < SHARE ? { f: 'approve', key: 'newcomer', value: random.between(0, 1) } : next(sequence);
  },
});
