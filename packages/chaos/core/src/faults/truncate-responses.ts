import { callFault } from './call-fault.ts';
import type { Fault } from './fault.ts';
import { type FaultOptions, faultDataSchema } from './fault-options.ts';

export const truncateResponsesSchema = faultDataSchema('truncate-responses', {});

/** Closes the connection in the middle of each response body of an HTTP dependency. */
export function truncateResponses(options: FaultOptions): Fault {
  return callFault({
    data: truncateResponsesSchema.parse({ kind: 'truncate-responses', ...options }),
    rule: { kind: 'http-truncation' },
    wording: 'response bodies cut off',
    action: 'cut off the response bodies of',
    shows: ({ status, isComplete }) => status !== null && !isComplete,
  });
}
