import * as z from 'zod';
import { either, readBy } from './schema-parts.ts';
import { wordsOf } from './words.ts';

const text = z.string('must be text');

/** A line, which no shell reads, or its words. */
export const commandSchema = either(
  Array.isArray,
  z.array(text).min(1),
  readBy(wordsOf).refine((words) => words.length > 0, 'must name a program'),
);

/** One command, or a list of commands that run in turn. */
export const commandsSchema = either(
  (said) => Array.isArray(said) && Array.isArray(said[0]),
  z.array(commandSchema).max(32),
  commandSchema.transform((one) => [one]),
);

/** The commands that a scheduler runs. Each name is also that of a log file. */
export const namedCommandsSchema = z
  .record(z.string(), commandSchema, 'must be names with commands, as in { remind: python manage.py remind }')
  .superRefine((commands, context) => {
    for (const name of Object.keys(commands).filter((one) => !/^[a-z][\w-]{0,63}$/i.test(one)))
      context.addIssue({
        code: 'custom',
        path: [name],
        message: 'the name must be up to 64 letters, digits, "_" and "-", a letter first',
      });
  });

/** YAML reads `PORT: {port}` as a map with nothing under `port`. */
const variable: z.ZodType<string, string | number | boolean> = z.preprocess((said) => {
  if (typeof said === 'number' || typeof said === 'boolean') return String(said);
  const [only, ...others] = typeof said === 'object' && said !== null ? Object.entries(said) : [];
  return only?.[1] === null && others.length === 0 ? `{${only[0]}}` : said;
}, text);

const templateWanted = 'must be the path of a template';
const portWanted = 'must be the number of a port';
const stopSignals = ['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGHUP', 'SIGUSR1', 'SIGUSR2', 'SIGWINCH'] as const;

/** The keys that the target and each of its services have beside `start`. */
export const processKeys = {
  /** The port that the program always takes. Absent: a free one, which `start` or `env` tell it. */
  port: z.int(portWanted).min(1, portWanted).max(65_535, portWanted).optional(),
  /** The working directory. */
  directory: z.string().min(1).optional(),
  env: z.record(z.string().min(1), variable, "must be names with values, as in { PORT: '{port}' }").default({}),
  /** Variables of `env` whose unknown braces are no mistake. */
  keepBraces: z.array(z.string()).optional(),
  /** Templates, by the name that each gets in `{data}`. */
  files: z
    .record(
      z.string(),
      z.string(templateWanted).min(1, templateWanted),
      'must be names with templates, as in { app.ini: app.ini.template }',
    )
    .superRefine((files, context) => {
      for (const name of Object.keys(files).filter((one) => /(^|\/)\.{0,2}(\/|$)|[{\0]/.test(one)))
        context.addIssue({
          code: 'custom',
          path: [name],
          message: 'the name must be a path within {data}, such as conf/app.ini',
        });
    })
    .optional(),
  /** The signal for a graceful stop. */
  stopSignal: z.enum(stopSignals, `must be one of ${stopSignals.join(', ')}`).optional(),
};
