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
  return `${JSON.stringify(schema, withComposeForms, 2)}\n`;
}

const texts = { type: 'array', items: { type: 'string' } };

/** Adds the forms that are rewritten before the schema sees a file. */
function withComposeForms(
  key: string,
  shape: { readonly properties?: Readonly<Record<string, object>> } | null,
): unknown {
  const env = shape?.properties?.env;
  if (key !== '' && env === undefined) return shape;
  const envFile = { description: 'Files of NAME=value lines; "env" wins.', anyOf: [{ type: 'string' }, texts] };
  const properties = { ...shape?.properties, ...(env && { env: { anyOf: [env, texts] }, envFile }) };
  return { ...shape, properties, patternProperties: { '^x-': {} } };
}

/** The schema of the package that is installed for this directory, which follows its updates. Null when there is none. */
export function installedSchema(directory: string): string | null {
  const path = join(directory, 'node_modules', 'qflow-chaos', 'dist', schemaFileName);
  if (existsSync(path)) return path;
  return dirname(directory) === directory ? null : installedSchema(dirname(directory));
}
