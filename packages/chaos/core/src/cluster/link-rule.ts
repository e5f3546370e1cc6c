import type { LinkRule } from '@qflow/links';
import * as z from 'zod';

export { type CallRule, isBlocking, isOfPackets, type LinkRule, type PacketRule } from '@qflow/links';

const milliseconds = z.number().nonnegative();
const share = z.number().min(0).max(1);
/** What messages begin with. */
export const firstBytesSchema = z.array(z.int().min(0).max(255)).min(1).max(256);
const only = firstBytesSchema.optional();

export const httpErrorFields = {
  status: z.int().min(400).max(599).default(500),
  retryAfterSeconds: z.int().min(0).max(3_600).optional(),
};

/**
 * A rule from outside. What each does stands at `LinkRule`; the capability that a kind needs is `links.` and its name.
 */
export const linkRuleSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('cut'),
    flapping: z.strictObject({ cutMs: z.number().positive(), wholeMs: z.number().positive() }).optional(),
  }),
  z.strictObject({ kind: z.literal('stall') }),
  z.strictObject({ kind: z.literal('reset') }),
  z.strictObject({
    kind: z.literal('delay'),
    delayMs: milliseconds,
    jitterMs: milliseconds.default(0),
    distribution: z.enum(['uniform', 'normal', 'pareto']).default('uniform'),
  }),
  z.strictObject({
    kind: z.literal('bandwidth'),
    bytesPerSecond: z.number().positive(),
    burstBytes: z
      .int()
      .positive()
      .default(16 * 1024),
  }),
  z.strictObject({
    kind: z.literal('packet-loss'),
    share,
    retransmitMs: z.number().positive().default(200),
  }),
  z.strictObject({ kind: z.literal('packet-duplication'), share }),
  z.strictObject({ kind: z.literal('packet-reordering'), share, byMs: z.number().positive() }),
  z.strictObject({ kind: z.literal('packet-corruption'), share }),
  z.strictObject({ kind: z.literal('packet-garbling'), share }),
  z.strictObject({ kind: z.literal('limit'), bytes: z.int().nonnegative() }),
  z.strictObject({ kind: z.literal('slow-close'), delayMs: milliseconds }),
  z.strictObject({ kind: z.literal('message-loss'), share, only }),
  z.strictObject({ kind: z.literal('message-duplication'), share, only }),
  z.strictObject({ kind: z.literal('message-reordering'), share, only, byMs: z.number().positive() }),
  z.strictObject({ kind: z.literal('message-corruption'), share, only }),
  z.strictObject({
    kind: z.literal('message-flood'),
    bytesPerSecond: z.number().positive().max(100e6),
    messageBytes: z
      .int()
      .min(64)
      .max(1024 * 1024)
      .default(16 * 1024),
  }),
  z.strictObject({ kind: z.literal('refuse') }),
  z.strictObject({ kind: z.literal('response-loss') }),
  z.strictObject({ kind: z.literal('http-error'), ...httpErrorFields }),
  z.strictObject({ kind: z.literal('http-truncation') }),
]) satisfies z.ZodType<LinkRule>;

export type LinkRuleInput = z.input<typeof linkRuleSchema>;
