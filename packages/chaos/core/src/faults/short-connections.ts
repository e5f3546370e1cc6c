import * as z from 'zod';
import type { Fault } from './fault.ts';
import { faultDataSchema } from './fault-options.ts';
import { type LinkFaultOptions, linkFault, linkFields } from './link-fault.ts';

const fields = { bytes: z.int().min(1).max(1_000_000_000) };

export const shortConnectionsSchema = faultDataSchema('short-connections', { ...linkFields, ...fields });

export interface ShortConnectionsOptions extends LinkFaultOptions {
  /** What a connection carries each way before it ends. */
  readonly bytes: number;
}

/** Ends each connection after it has carried a given number of bytes, as middleboxes with a quota do. */
export function shortConnections(options: ShortConnectionsOptions): Fault {
  const checked = shortConnectionsSchema.parse({ kind: 'short-connections', ...options });
  const { nodes, shape, way, bytes } = checked;
  return linkFault({
    name: 'short-connections',
    wording: { cluster: 'connections ended early' },
    data: { ...checked, shape: shape as never },
    nodes,
    shape,
    way,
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
