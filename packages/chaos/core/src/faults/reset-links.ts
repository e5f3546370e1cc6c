import type { Fault } from './fault.ts';
import { faultDataSchema } from './fault-options.ts';
import { type LinkFaultOptions, linkFault, linkFields, partsOf } from './link-fault.ts';

export const resetLinksSchema = faultDataSchema('reset-links', linkFields);

/** Breaks the connections over links, and each new one at its first byte. What is under way is lost. */
export function resetLinks(options: LinkFaultOptions): Fault {
  const checked = resetLinksSchema.parse({ kind: 'reset-links', ...options });
  return linkFault({
    ...partsOf(checked),
    wording: { cluster: 'connections reset' },
    rule: { kind: 'reset' },
    what: 'reset the connections',
    measured: {
      count: 2,
      everyMs: 5,
      withinMs: 200,
      lacks(hit) {
        const whole = hit.find(({ broken, arrived }) => !broken && arrived > 0);
        return whole === undefined ? null : `the connection from ${whole.from} to ${whole.to} is not broken`;
      },
    },
  });
}
