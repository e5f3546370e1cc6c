import * as z from 'zod';

/** A path, as the record of a run keeps it for later runs with `--for`. */
export const testedPathSchema = z.object({
  endpoint: z.string(),
  id: z.string(),
  /** As in the path of a result. */
  statements: z.string(),
  code: z.string().optional(),
  extent: z.enum(['none', 'best', 'some', 'all']),
  /** It has a finding that has failed the run. */
  hasFailed: z.literal(true).optional(),
});

export type TestedPath = z.infer<typeof testedPathSchema>;

export interface EarlierRun {
  readonly startedAt: string;
  readonly paths: readonly TestedPath[];
}

/** The knowledge of earlier runs about one endpoint. It is no verdict of this run. */
export const earlierEndpointSchema = z.strictObject({
  name: z.string(),
  /** `tested`: each of its paths has had all its cases. */
  outcome: z.enum(['tested', 'failed']),
  /** The start of the oldest run that this rests on. */
  at: z.string(),
  /** The project has changed since. Absent also where git cannot tell. */
  isOfOtherCode: z.literal(true).optional(),
});

export type EarlierEndpoint = z.infer<typeof earlierEndpointSchema>;
