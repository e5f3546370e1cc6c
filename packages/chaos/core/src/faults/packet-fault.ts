import * as z from 'zod';
import type { LinkProbe } from '../cluster/controls.ts';
import type { LinkRule } from '../cluster/link-rule.ts';
import type { Fault } from './fault.ts';
import { faultDataSchema, type OptionsOf } from './fault-options.ts';
import { hardness, intensityField, linkFault, linkFields, partsOf } from './link-fault.ts';

const what = z.enum(['duplication', 'reordering', 'corruption']);
const fields = {
  what,
  /** Share of the packets that it hits, at intensity 0.5. */
  share: z.number().min(0).max(0.9),
  /** For reordering: how much later a packet comes, at most. */
  byMs: z.number().min(1).max(10_000).default(20),
};

export const packetFaultSchema = faultDataSchema('packet-fault', { ...linkFields, ...fields, ...intensityField });

const MOST = 0.9;

/** Doubles, reorders or corrupts packets below the connections, so that TCP has to make up for it. */
export function packetFault(options: OptionsOf<typeof packetFaultSchema>): Fault {
  const checked = packetFaultSchema.parse({ kind: 'packet-fault', ...options });
  const { what: kind, byMs, intensity } = checked;
  const share = Math.min(MOST, checked.share * hardness(intensity));
  const rule: LinkRule =
    kind === 'reordering' ? { kind: 'packet-reordering', share, byMs } : { kind: `packet-${kind}`, share };
  return linkFault({
    ...partsOf(checked),
    name: `packet-${kind}`,
    wording: { cluster: `packets ${participles[kind]}` },
    rule,
    what: `${verbs[kind]} ${(share * 100).toFixed(1)} % of the packets`,
    atIntensity: (wanted) => packetFault({ ...options, intensity: wanted }),
    measured: {
      // With 24 links, 2 % are missed by all probes once in 10^8.
      count: 40,
      everyMs: 2,
      withinMs: byMs + 500,
      lacks: (hit) => (hit.some(shows[kind]) ? null : `of no packet it was seen that it was ${seen[kind]}`),
    },
  });
}

const participles = { duplication: 'doubled', reordering: 'reordered', corruption: 'corrupted' } as const;
const verbs = { duplication: 'double', reordering: 'reorder', corruption: 'corrupt' } as const;
const seen = { duplication: 'doubled', reordering: 'overtaken', corruption: 'garbled' } as const;

/** A packet with a flipped bit is dropped by whoever checks its sum, so that it does not arrive. */
const shows: Readonly<Record<z.infer<typeof what>, (probe: LinkProbe) => boolean>> = {
  duplication: ({ doubled = 0 }) => doubled > 0,
  reordering: ({ overtaken = 0 }) => overtaken > 0,
  corruption: ({ arrived, sent }) => arrived < sent,
};
