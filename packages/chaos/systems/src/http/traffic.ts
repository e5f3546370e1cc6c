import * as z from 'zod';
import { termsSchema } from '../system/terms.ts';
import { commandsSchema, processKeys } from './command-schema.ts';
import { either } from './schema-parts.ts';

const list = (wanted: string) => z.array(z.string(wanted).min(1, wanted).max(512), wanted).max(1_024).default([]);

const run = either((said) => said === 'manual', z.literal('manual'), commandsSchema);

const options = z.strictObject({
  env: processKeys.env,
  /** The port of the recording proxy. Absent: a free one. */
  port: processKeys.port,
  skip: list('must be a list of endpoints, as in [POST /reset, DELETE /admin/*]'),
  restartOnRewind: z.boolean('must be true or false').default(false),
  /** A file, or `{url}/PATH` where the application serves it. */
  openapi: z.string("must be a file, or an address such as '{url}/openapi.json'").min(1).optional(),
  /** Consent that cases repeat the calls to these services, which the run has not started. */
  repeatCallsTo: list('must be a list of services, as in [payments]'),
  /** A command that sends no request for so long is ended. */
  idleTimeout: termsSchema.shape.startsWithin,
});

/** The command whose requests `races` and `calls` record and replay. */
export const trafficSchema = either(
  (said) => typeof said === 'string' || Array.isArray(said),
  run.transform((commands) => ({ run: commands, ...options.parse({}) })),
  z.strictObject({ run, ...options.shape }, 'must be a command, "manual", or a map with "run"'),
);

const optionsOfTests = options.pick({ env: true, skip: true, idleTimeout: true }).extend({
  /** The functions that tests call, and that get all cases. */
  entries: list('must be a list of functions, as in [shop.orders.place]'),
});

/** The command of tests that call the application inside their own process. */
export const testsSchema = either(
  (said) => typeof said === 'string' || Array.isArray(said),
  commandsSchema.transform((commands) => ({ run: commands, ...optionsOfTests.parse({}) })),
  z.strictObject({ run: commandsSchema, ...optionsOfTests.shape }, 'must be a command, or a map with "run"'),
);

export type Tests = z.output<typeof testsSchema>;
