import type { Checker } from '@qflow/checkers';
import type { z } from 'zod';
import { withDescription } from '../system/description.ts';
import type { OwnSystem } from '../system/own-system.ts';
import { hostedSystem } from './hosted-system.ts';
import { processHosting } from './process-hosting.ts';
import { type WrittenSystem, writtenSystemSchema } from './schema.ts';

/**
 * A system that is asked over HTTP, said as the `target:` of a configuration file says it.
 * @throws TypeError that names the setting which is wrong
 */
export function httpSystem(
  description: z.input<typeof writtenSystemSchema>,
): OwnSystem & { readonly checks: readonly Checker[] } {
  const { data, error } = writtenSystemSchema.safeParse(description);
  const issue = error?.issues[0];
  if (data !== undefined) {
    const system = writtenSystem(data, '.');
    return { ...system, target: withDescription(description, system.target) };
  }
  throw new TypeError(`${issue?.path.join('.') || 'the system'}: ${issue?.message}`);
}

/** The same for a parsed description. @param base where relative paths start */
export const writtenSystem = (system: WrittenSystem, base: string): ReturnType<typeof httpSystem> =>
  hostedSystem(system, processHosting(system, base));
