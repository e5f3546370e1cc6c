import * as z from 'zod';

export const testedSchema = z.strictObject({
  endpoint: z.string(),
  paths: z.array(
    z.strictObject({
      id: z.string(),
      effect: z.string().optional(),
      /** As in `PathResult`. A later run chooses this request again. */
      request: z.string().optional(),
      suites: z.array(z.string()).optional(),
      partners: z.array(z.string()).optional(),
    }),
  ),
});

export const untestedSchema = z.strictObject({
  endpoint: z.string(),
  /** Absent: all its paths. */
  path: z.string().optional(),
  cause: z.string().optional(),
});

/** The part of a baseline file that tells what its runs have tested. */
export const coverageSchema = z.strictObject({
  tested: z.array(testedSchema),
  untested: z.array(untestedSchema),
  /** The run writes the file. */
  isUpdated: z.boolean(),
});

export type KnownCoverage = z.infer<typeof coverageSchema>;
