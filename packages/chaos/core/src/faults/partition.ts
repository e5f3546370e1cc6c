import * as z from 'zod';
import type { LinkProbe } from '../cluster/controls.ts';
import type { Fault } from './fault.ts';
import { faultDataSchema } from './fault-options.ts';
import { type LinkFaultOptions, linkFault, linkFields, type Measuring } from './link-fault.ts';

const flapping = z.strictObject({ cutMs: z.number().min(10), wholeMs: z.number().min(10) });

export const partitionSchema = faultDataSchema('partition', { ...linkFields, flapping: flapping.optional() });

export interface PartitionOptions extends LinkFaultOptions {
  /** The links are cut for so long and whole for so long, in turns. */
  readonly flapping?: z.infer<typeof flapping> | undefined;
}

/**
 * Cuts links: bytes, closes and handshakes wait, and go on after the heal.
 *
 * Nodes that reach fewer than a quorum count as harmed.
 */
export function partition(options: PartitionOptions): Fault {
  const { kind, nodes, shape, way, flapping } = partitionSchema.parse({ kind: 'partition', ...options });
  const turns = flapping === undefined ? {} : { flapping };
  const often =
    flapping === undefined ? '' : `, for ${flapping.cutMs} ms at a time and whole for ${flapping.wholeMs} ms,`;
  return linkFault({
    name: 'partition',
    wording: { cluster: 'network cut' },
    data: { kind, nodes, shape: shape as never, way, ...turns },
    nodes,
    shape,
    way,
    rule: { kind: 'cut', ...turns },
    what: `cut the links${often}`,
    measured: flapping === undefined ? silent : turning(flapping),
  });
}

/** Nothing arrives. */
export const silent: Measuring = {
  count: 3,
  everyMs: 10,
  withinMs: 200,
  lacks(hit) {
    const whole = hit.find(({ arrived }) => arrived > 0);
    return whole === undefined ? null : `from ${whole.from} to ${whole.to} ${whole.arrived} messages arrived`;
  },
};

/** Some messages had to wait for the end of a cut, and some did not. */
function turning({ cutMs, wholeMs }: NonNullable<PartitionOptions['flapping']>): Measuring {
  const count = 24;
  const heldMs = cutMs / 4;
  const wasHeld = ({ arrived, sent, delaysMs }: LinkProbe): boolean =>
    arrived < sent || delaysMs.some((tookMs) => tookMs >= heldMs);
  return {
    count,
    everyMs: (2 * (cutMs + wholeMs)) / count,
    withinMs: 2 * (cutMs + wholeMs),
    lacks(hit) {
      const steady = hit.find((probe) => !wasHeld(probe));
      if (steady !== undefined) return `from ${steady.from} to ${steady.to} nothing was ever held`;
      const dead = hit.find(({ arrived }) => arrived === 0);
      return dead === undefined ? null : `from ${dead.from} to ${dead.to} nothing ever arrived`;
    },
  };
}
