import * as z from 'zod';

/** One resilience pattern of one caller towards one dependency, as the traffic of one experiment shows it. */
export const patternSchema = z.strictObject({
  caller: z.string(),
  dependency: z.string(),
  pattern: z.enum(['timeout', 'retries', 'circuit-breaker', 'bulkhead', 'fallback']),
  /** `error`: HTTP 5xx. `throttled`: HTTP 429. `lossy`: responses lost or cut off. */
  under: z.enum(['silent', 'down', 'refused', 'error', 'throttled', 'lossy']),
  /** `absent` holds within the bounds that the summary states. */
  state: z.enum(['present', 'absent', 'not-observed']),
  /** The finding in words, or why the traffic cannot tell. */
  summary: z.string(),
  /** How many calls or requests it rests on. */
  n: z.int().nonnegative(),
  /** The numbers of the summary, with units in their names. */
  figures: z.record(z.string(), z.union([z.number(), z.array(z.number())])),
});

export type PatternFinding = z.infer<typeof patternSchema>;
