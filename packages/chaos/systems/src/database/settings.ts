import * as z from 'zod';

/** A server's own settings, under their own names. */
export type ServerSettings = Readonly<Record<string, string | number | boolean>>;

const value = z
  .union(
    [z.string(), z.number(), z.boolean()],
    'must be text, a number, true or false; write a nested setting as block.name',
  )
  .refine((given) => /^[^\0\r\n]{0,4096}$/.test(String(given)), 'must be one line of at most 4096 characters');

/** @param fixed the settings that the preset needs for itself, such as the port */
export const serverSettings = (fixed: RegExp) =>
  z
    .record(z.string().regex(/^[A-Za-z][\w.-]*$/), value, 'must be settings of the server, as in { name: value }')
    .superRefine((settings, context) => {
      for (const name of Object.keys(settings).filter((one) => fixed.test(one))) {
        context.addIssue({ code: 'custom', path: [name], message: 'the run sets this itself; remove it' });
      }
    })
    .optional();

/** Validates the options of a preset that is called from code. @throws TypeError that names the option */
export function checkOptions(schema: z.ZodType, options: unknown): void {
  const issue = schema.safeParse(options).error?.issues[0];
  if (issue !== undefined) throw new TypeError(`${issue.path.join('.') || 'options'}: ${issue.message}`);
}
