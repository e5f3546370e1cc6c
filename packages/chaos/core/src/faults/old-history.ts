import { describeSelection } from '../cluster/selection.ts';
import type { Fault } from './fault.ts';
import { type FaultOptions, faultDataSchema } from './fault-options.ts';
import { oneLie } from './one-lie.ts';

export const oldHistorySchema = faultDataSchema('old-history', {});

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
