import { parse } from 'yaml';
import * as z from 'zod';

export const labelNames = ['worth fixing', 'harmless', 'false'] as const;

const text = z.string().trim().min(1);
const labelsSchema = z.record(
  z.string().regex(/^[a-z-]+-[0-9a-f]{8}$/),
  z.strictObject({
    endpoint: text,
    label: z.enum(labelNames),
    reason: text,
    /** The pin of the release in which its maintainers have fixed it, such as `wagtail==5.2`. */
    fixedIn: z
      .string()
      .regex(/^[\w-]+==[\d.]+$/)
      .optional(),
  }),
);

/** The rows of one application, by the ids of their findings. */
export type Labels = z.infer<typeof labelsSchema>;

export function parseTable(yaml: string, applications: readonly string[]): Readonly<Record<string, Labels>> {
  // The failsafe schema reads the label "false" as text.
  const table = z.record(z.enum(applications), labelsSchema).safeParse(parse(yaml, { schema: 'failsafe' }));
  if (table.success) return table.data;
  const { path, message } = table.error.issues[0]!;
  throw new Error(`Correct ${['labels.yaml', ...path].join(' > ')}: ${message}`);
}
