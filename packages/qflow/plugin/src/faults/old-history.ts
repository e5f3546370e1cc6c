import type { Fault } from '@qflow/core';
import { describeSelection, type FaultOptions, faultSchema } from '@qflow/core';
import { oneLie } from './one-lie.ts';

export const oldHistorySchema = faultSchema('old-history', {});

/**
 * Makes nodes tell another end of an epoch that is over, signed with the keys of all who sat then.
 *
 * These keys are kept when a node is replaced; before that there is nothing to tell.
 */
export function oldHistory({ nodes }: FaultOptions): Fault {
  return oneLie({
    wording: { nodes: 'made to tell another history' },
    data: { kind: 'old-history', nodes },
    nodes,
    describe: () => `make ${describeSelection(nodes)} tell another history, signed with old keys`,
    lies: () => ({ rewrites: true }),
  });
}
