import { callFault } from './call-fault.ts';
import type { Fault } from './fault.ts';
import { type FaultOptions, faultDataSchema } from './fault-options.ts';

export const refuseConnectionsSchema = faultDataSchema('refuse-connections', {});

/** Resets the open connections to a dependency, and refuses new ones. */
export function refuseConnections(options: FaultOptions): Fault {
  return callFault({
    data: refuseConnectionsSchema.parse({ kind: 'refuse-connections', ...options }),
    rule: { kind: 'refuse' },
    wording: 'connections refused',
    action: 'refuse connections to',
    shows: ({ isRefused }) => isRefused,
  });
}
