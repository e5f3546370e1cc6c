import * as z from 'zod';
import type { Fault } from './fault.ts';
import { faultDataSchema, type OptionsOf } from './fault-options.ts';
import { linkFault, linkFields, partsOf } from './link-fault.ts';

const fields = {
  /** What a connection carries each way before it ends. */
  bytes: z.int().min(1).max(1_000_000_000),
};

export const shortConnectionsSchema = faultDataSchema('short-connections', { ...linkFields, ...fields });

/** Ends each connection after it has carried a given number of bytes, as middleboxes with a quota do. */
export function shortConnections(options: OptionsOf<typeof shortConnectionsSchema>): Fault {
  const checked = shortConnectionsSchema.parse({ kind: 'short-connections', ...options });
  const { bytes } = checked;
  return linkFault({
    ...partsOf(checked),
    wording: { cluster: 'connections ended early' },
    rule: { kind: 'limit', bytes },
    what: `end connections after ${bytes} bytes`,
    measured: {
      count: 1,
      everyMs: 1,
      bytes: bytes + 1,
      withinMs: 2_000,
      lacks(hit) {
        const whole = hit.find(({ arrived }) => arrived > 0);
        return whole === undefined ? null : `${bytes + 1} bytes from ${whole.from} to ${whole.to} arrived`;
      },
    },
  });
}
