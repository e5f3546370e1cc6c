import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import { hostingKinds } from './hostings.ts';
import { presetTargetSchemas } from './preset.ts';
import { configurationSchema } from './schema.ts';

export const schemaFileName = 'chaos.schema.json';

/** The JSON Schema of a configuration file, in the draft that editors support best. */
export function schemaText(): string {
  const whole = configurationSchema
    .extend({
      target: z.union([z.string(), ...hostingKinds.map(({ schema }) => schema), ...presetTargetSchemas]).optional(),
    })
    .meta({ title: 'Qflow Chaos configuration' });
  const schema = z.toJSONSchema(whole, { target: 'draft-7', io: 'input', unrepresentable: 'any' });
  return `${JSON.stringify(schema, null, 2)}\n`;
}

/** The schema of the package that is installed for this directory, which follows its updates. Null when there is none. */
export function installedSchema(directory: string): string | null {
  const path = join(directory, 'node_modules', 'qflow-chaos', 'dist', schemaFileName);
  if (existsSync(path)) return path;
  return dirname(directory) === directory ? null : installedSchema(dirname(directory));
}
