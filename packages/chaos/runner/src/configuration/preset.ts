import { presetSchemas } from '@qflow/systems';
import * as z from 'zod';

/** Whether a file's `target:` names a registered target, and gives it options. */
export const isPreset = (target: object): target is { readonly preset: string } => Object.hasOwn(target, 'preset');

const builtIn = new Map(
  Object.entries(presetSchemas).map(([name, { shape }]) => [
    name,
    z.strictObject({ preset: z.literal(name), ...shape }),
  ]),
);

/** A plugin validates its own options, once it is loaded. */
const wanted = 'must name a target, such as postgres';
const ofPlugin = z.looseObject({
  preset: z.string(wanted).regex(new RegExp(`^(?!(${[...builtIn.keys()].join('|')})$).`), wanted),
});

export const presetTargetSchemas = [...builtIn.values(), ofPlugin];

export const presetSchemaOf = (name: string): z.ZodType => builtIn.get(name) ?? ofPlugin;
