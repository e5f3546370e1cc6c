import * as z from 'zod';
import { schedulesSchema } from '../schedules/schedules.ts';

const retentionSchema = z
  .strictObject({ runs: z.int().min(1).optional(), days: z.number().positive().optional() })
  .describe('"qflow-chaos serve" deletes its own runs beyond this number or age. Default: it keeps all.');

export type Retention = z.infer<typeof retentionSchema>;

/** The keys of a configuration file that only `serve` reads. */
export const serveFields = { schedules: schedulesSchema.optional(), retention: retentionSchema.optional() } as const;
