import type { Fault, LinkProbe } from '@qflow/core';
import {
  faultSchema,
  firstBytesSchema,
  hardness,
  intensityField,
  type LinkFaultOptions,
  type LinkRule,
  linkFault,
  linkFields,
} from '@qflow/core';
import * as z from 'zod';

const what = z.enum(['loss', 'duplication', 'reordering', 'corruption']);
const fields = {
  what,
  share: z.number().min(0).max(1),
  /** For reordering: how much later a message comes, at most. */
  byMs: z.number().min(1).max(10_000).default(20),
  only: firstBytesSchema.optional(),
};

export const messageFaultSchema = faultSchema('message-fault', { ...linkFields, ...fields, ...intensityField });

export interface MessageFaultOptions extends LinkFaultOptions {
  readonly what: z.infer<typeof what>;
  /** Share of the messages that it hits, at intensity 0.5. */
  readonly share: number;
  readonly byMs?: number | undefined;
  /** Hits only messages that begin with one of these bytes, by which most protocols tell kinds of messages apart. Default: all. */
  readonly only?: readonly number[] | undefined;
  readonly intensity?: number | undefined;
}

/** How far apart the probe's messages are. */
const EVERY_MS = 2;

/**
 * Loses, doubles, reorders or corrupts whole messages between nodes.
 *
 * Only where the target has messages, and not a stream.
 */
export function messageFault(options: MessageFaultOptions): Fault {
  const checked = messageFaultSchema.parse({ kind: 'message-fault', ...options });
  const { only, ...plain } = checked;
  const { nodes, shape, way, what: kind, byMs, intensity } = plain;
  const chosen = only === undefined ? {} : { only };
  const share = Math.min(1, checked.share * hardness(intensity));
  const rule: LinkRule =
    kind === 'reordering'
      ? { kind: 'message-reordering', share, byMs, ...chosen }
      : { kind: `message-${kind}`, share, ...chosen };
  return linkFault({
    name: `message-${kind}`,
    wording: { cluster: `messages ${participles[kind]}` },
    data: { ...plain, ...chosen, shape: shape as never },
    nodes,
    shape,
    way,
    rule,
    what: `${verbs[kind]} ${(share * 100).toFixed(1)} % of the messages${only === undefined ? '' : ` that begin with ${only.join(', ')}`}`,
    atIntensity: (wanted) => messageFault({ ...options, intensity: wanted }),
    measured: {
      count: 40,
      everyMs: EVERY_MS,
      over: 'messages',
      withinMs: byMs + 200,
      lacks: (hit) => (hit.some(shows[kind]) ? null : `of no message it was seen that it was ${seen[kind]}`),
    },
  });
}

const participles = { loss: 'lost', duplication: 'doubled', reordering: 'reordered', corruption: 'corrupted' } as const;
const verbs = { loss: 'lose', duplication: 'double', reordering: 'reorder', corruption: 'corrupt' } as const;
const seen = { loss: 'lost', duplication: 'doubled', reordering: 'overtaken', corruption: 'garbled' } as const;

/** What each looks like from end to end. A message with a flipped bit is none that was sent, so that one does not arrive. */
const shows: Readonly<Record<z.infer<typeof what>, (probe: LinkProbe) => boolean>> = {
  loss: ({ arrived, sent }) => arrived < sent,
  duplication: ({ doubled = 0 }) => doubled > 0,
  reordering: ({ delaysMs, overtaken }) =>
    overtaken === undefined
      ? delaysMs.some((tookMs, place) => tookMs > (delaysMs[place + 1] ?? Number.POSITIVE_INFINITY) + EVERY_MS)
      : overtaken > 0,
  corruption: ({ arrived, sent }) => arrived < sent,
};
