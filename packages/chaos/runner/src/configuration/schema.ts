import { settingsSchema } from '@qflow/core';
import * as z from 'zod';
import { acceptSchema } from './accept.ts';
import { duration } from './duration.ts';
import { experimentSchema } from './experiments.ts';
import { faultsSchema } from './faults.ts';
import { safetyFields } from './safety.ts';
import { serveFields } from './serve-fields.ts';

/** The settings of `ChaosTestConfig`. What is absent is left to variables and defaults, so nothing is filled in. */
const settings = z.strictObject({ ...settingsSchema.partial().shape, duration: duration.optional() });

/** What a configuration file may say: the flags of `run`, by their names. */
export const configurationSchema = z.strictObject({
  ...settings.shape,
  /** Files, from this file's directory, or packages. */
  plugins: z.array(z.string().min(1)).optional(),
  /** For editors of JSON files. */
  $schema: z.string().optional(),
  faults: faultsSchema.optional(),
  experiments: z.array(z.union([z.string(), experimentSchema])).optional(),
  environment: z.string().optional(),
  /** The name of a target, a file that exports one, or a description; what a description says is checked by its own schema. */
  target: z.union([z.string(), z.looseObject({})], 'must name a target, or describe one').optional(),
  seed: z.int().min(0).max(0xffff_ffff).optional(),
  out: z.string().min(1).optional(),
  report: z.array(z.string()).optional(),
  compress: z.boolean().optional().describe('Stores histories and logs with gzip. Default: only under "serve".'),
  strict: z.boolean().optional(),
  accept: acceptSchema.optional(),
  baseline: z.string().min(1).optional().describe('The baseline file: only findings that it lacks fail a run.'),
  secrets: z
    .array(z.string().min(1))
    .optional()
    .describe('Names of variables, headers and fields whose values are masked, whatever they look like.'),
  ...safetyFields,
  ...serveFields,
});

export type Configuration = z.input<typeof configurationSchema>;

export const settingNames: readonly string[] = Object.keys(settings.shape);
