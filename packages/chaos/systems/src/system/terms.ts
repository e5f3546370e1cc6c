import { LEVELS } from '@qflow/checkers';
import { broadcastLevels, parseDuration, type Terms } from '@qflow/core';
import * as z from 'zod';

const HOUR_MS = 3_600_000;
/** A bare number counts milliseconds, as elsewhere in the file. A smaller one was probably meant as seconds. */
const LEAST_BARE_MS = 1_000;

const timeWanted = 'must be a time with its unit, above 0 and up to 1h, such as 15s or 500ms';
const rateWanted = 'must be the requests per second, from 1 to 10000';

const time = z.union([z.string(), z.number()], timeWanted).transform((written, context) => {
  const ms = parseDuration(String(written), 'ms') ?? 0;
  const leastMs = Number.isNaN(Number(written)) ? 1 : LEAST_BARE_MS;
  if (ms < leastMs || ms > HOUR_MS) context.addIssue({ code: 'custom', message: timeWanted });
  return ms;
});

const linesWanted = 'must be a list of up to 16 texts in log lines, as in [entering candidate state]';
const lines = z
  .array(z.string(linesWanted).min(1, linesWanted).max(1_000, linesWanted), linesWanted)
  .max(16, linesWanted);

/** The guarantees and the pace of a system, with the same keys in a file and in code. */
export const termsSchema = z.object({
  /** The nodes that it tolerates may be Byzantine. */
  byzantine: z.boolean('must be true or false').optional(),
  promises: z
    .strictObject({
      consistency: z.enum(['linearizable', 'eventual'], 'must be linearizable or eventual').optional(),
      isolation: z.enum(LEVELS, `must be one of ${LEVELS.join(', ')}`).optional(),
      delivery: z.enum(['at-least-once', 'exactly-once'], 'must be at-least-once or exactly-once').optional(),
      ordered: z.boolean('must be true or false').optional(),
      fencing: z.boolean('must be true or false').optional(),
      broadcast: z.enum(broadcastLevels, `must be one of ${broadcastLevels.join(', ')}`).optional(),
      logicalClocks: z.boolean('must be true or false').optional(),
      /** Longest time from evidence against a node until no block has its signature any more. */
      quarantine: time.optional(),
      /** Longest time without service after the leader is lost. */
      failover: time.optional(),
      /** Longest time from the end of a fault until the system serves steadily and has converged. */
      within: time.optional(),
    })
    .optional(),
  /** Longest time from the start of a node until it is ready. */
  startsWithin: time.optional(),
  /** Timeout of one request. */
  timeout: time.optional(),
  /** Requests per second, of all clients together. */
  rate: z.number(rateWanted).min(1, rateWanted).max(10_000, rateWanted).optional(),
  /** Texts in the nodes' logs that mark the steps of their consensus, and of a node that catches up. */
  logLines: z.strictObject({ consensus: lines.optional(), catchUp: lines.optional() }).optional(),
});

export type WrittenTerms = Readonly<z.input<typeof termsSchema>>;

export function termsOf(written: z.output<typeof termsSchema>): Terms {
  const { byzantine, promises = {}, startsWithin, timeout, rate, logLines } = written;
  return {
    promises: {
      consistency: promises.consistency,
      isolation: promises.isolation,
      delivery: promises.delivery,
      ordered: promises.ordered,
      fencing: promises.fencing,
      broadcast: promises.broadcast,
      logicalClocks: promises.logicalClocks,
      exclusionMs: promises.quarantine,
      failoverMs: promises.failover,
      withinMs: promises.within,
    },
    startsWithinMs: startsWithin,
    timeoutMs: timeout,
    ratePerSecond: rate,
    ...(logLines && { logLines }),
    ...(byzantine && { toleratesByzantine: true }),
  };
}

/** @throws TypeError that names the wrong key */
export function parseTerms(written: WrittenTerms): Terms {
  const { data, error } = termsSchema.safeParse(written);
  if (data !== undefined) return termsOf(data);
  throw new TypeError(`${error.issues[0]?.path.join('.')}: ${error.issues[0]?.message}`);
}
