import type { Fault } from './fault.ts';
import { faultDataSchema } from './fault-options.ts';
import { type LinkFaultOptions, linkFault, linkFields, partsOf } from './link-fault.ts';
import { silent } from './partition.ts';

export const stallLinksSchema = faultDataSchema('stall-links', linkFields);

/** Holds all bytes on links but lets handshakes through: the peer accepts connections and says nothing. */
export function stallLinks(options: LinkFaultOptions): Fault {
  const checked = stallLinksSchema.parse({ kind: 'stall-links', ...options });
  return linkFault({
    ...partsOf(checked),
    wording: { cluster: 'connections stalled' },
    rule: { kind: 'stall' },
    what: 'hold all bytes',
    measured: silent,
  });
}
