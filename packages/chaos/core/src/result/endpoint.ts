import * as z from 'zod';

/** One write endpoint of recorded traffic. */
export const endpointSchema = z.strictObject({
  /** Such as `POST /orders/{id}/pay` or `POST /graphql createOrder`. */
  name: z.string(),
  /** In the recording. */
  requests: z.number(),
  cases: z.number(),
  outcome: z.enum(['passed', 'failed', 'untested', 'skipped']),
  /** A kind, such as `status-differs`. Of a skipped one: `skip`, `not-selected`, `no-time` or `no-traffic`. */
  cause: z.string().optional(),
  why: z.string().optional(),
  fix: z.string().optional(),
});

export type EndpointResult = z.infer<typeof endpointSchema>;
