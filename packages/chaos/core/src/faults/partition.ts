import * as z from 'zod';
import type { LinkProbe } from '../cluster/controls.ts';
import type { Fault } from './fault.ts';
import { faultDataSchema, type OptionsOf } from './fault-options.ts';
import { linkFault, linkFields, type Measuring, partsOf } from './link-fault.ts';

const flapping = z.strictObject({ cutMs: z.number().min(10), wholeMs: z.number().min(10) });

export const partitionSchema = faultDataSchema('partition', {
  ...linkFields,
  /** The links are cut for so long and whole for so long, in turns. */
  flapping: flapping.optional(),
});

/**
 * Cuts links: bytes, closes and handshakes wait, and go on after the heal.
 *
 * Nodes that reach fewer than a quorum count as harmed.
 */
export function partition(options: OptionsOf<typeof partitionSchema>): Fault {
  const { kind, nodes, shape, way, flapping } = partitionSchema.parse({ kind: 'partition', ...options });
  const turns = flapping === undefined ? {} : { flapping };
  const often =
    flapping === undefined ? '' : `, for ${flapping.cutMs} ms at a time and whole for ${flapping.wholeMs} ms,`;
  return linkFault({
    ...partsOf({ kind, nodes, shape, way, ...turns }),
    wording: { cluster: 'network cut' },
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
function turning({ cutMs, wholeMs }: z.infer<typeof flapping>): Measuring {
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
