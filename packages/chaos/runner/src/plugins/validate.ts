import { experiment, type Plugin } from '@qflow/core';
import { isFunction } from 'es-toolkit/predicate';
import * as z from 'zod';
import { suggestion } from '../terminal/nearest.ts';

const method = z.custom(isFunction, 'must be a function');
const text = z.string('must be a text').min(1, 'must not be empty');
const kind = z.custom(
  (value) => isFunction(value) || isFunction((value as { readonly make?: unknown } | null)?.make),
  'must be a function that makes it, or { make, schema }',
);
const byName = (entry: z.ZodType) => z.record(z.string(), entry, 'must be an object: { NAME: function }').optional();
const object = (shape: z.ZodRawShape) => z.object(shape, `must be an object with ${Object.keys(shape).join(', ')}`);
const list = (shape: z.ZodRawShape) => z.array(object(shape), 'must be a list');

const generatorLists = ['ofOne', 'ofAll', 'throughout', 'catchingUp', 'permanent', 'procedures'];

const parts = {
  name: text,
  faults: byName(kind),
  generators: z
    .record(z.string(), z.array(method, 'must be a list'), 'must be an object of lists')
    .refine(
      (given) => Object.keys(given).every((name) => generatorLists.includes(name)),
      `may have only ${generatorLists.join(', ')}`,
    )
    .optional(),
  workloads: byName(kind),
  checks: byName(kind),
  metrics: list({ name: text, unit: z.string('must be a text'), definition: text, measure: method }).optional(),
  experiments: list({
    name: text,
    workload: object({ begin: method }),
    timeline: list({ fault: object({ name: text, inject: method, prove: method }) }),
    checks: list({ name: text, check: method }),
  }).optional(),
  targets: byName(kind),
  environments: byName(method),
  reporters: list({ name: text }).optional(),
} satisfies Record<keyof Plugin, z.ZodType>;

const pluginSchema = z.strictObject(parts, 'a plugin must be an object with a name');

/** A value from untyped code as a plugin, with the defaults of its experiments filled in. @throws Error that names the field */
export function validPlugin(value: unknown): Plugin {
  const issue = pluginSchema.safeParse(value).error?.issues[0];
  if (issue?.code === 'unrecognized_keys') {
    const [key = ''] = issue.keys;
    const known = Object.keys(parts);
    throw new Error(`a plugin has no part "${key}"${suggestion(key, known) || `; known are ${known.join(', ')}`}`);
  }
  if (issue !== undefined) throw new Error(`${issue.path.join('.')} ${issue.message}`.trim());
  const plugin = value as Plugin;
  return { ...plugin, experiments: (plugin.experiments ?? []).map((one) => experiment(one)) };
}
