import { callFault } from './call-fault.ts';
import type { Fault } from './fault.ts';
import { type FaultOptions, faultDataSchema } from './fault-options.ts';

export const loseResponsesSchema = faultDataSchema('lose-responses', {});

/** Lets requests reach a dependency, and resets the connection in place of some responses, mostly those to writes. */
export function loseResponses(options: FaultOptions): Fault {
  return callFault({
    data: loseResponsesSchema.parse({ kind: 'lose-responses', ...options }),
    rule: { kind: 'response-loss' },
    wording: 'responses lost',
    action: 'lose responses of',
    shows: ({ reachedServer, status }) => reachedServer && status === null,
  });
}
