import { type AlertChannel, alertEvents, Misuse, type Probe, safetyRulesSchema } from '@qflow/core';
import { commandAlert, commandProbe, webhook, webProbe } from '@qflow/environments';
import * as z from 'zod';

/** A program and its arguments, as a list: no shell reads them. */
const command = z.tuple([z.string().min(1)], z.string());
const webhookSchema = z.strictObject({ url: z.string(), headers: z.record(z.string(), z.string()).optional() });
const alertSchema = z
  .strictObject({
    /** Which events; absent: all. */
    on: z.array(z.enum(alertEvents)).min(1).optional(),
    webhook: webhookSchema.optional(),
    command: command.optional(),
    attempts: z.int().min(1).max(10).optional(),
    withinMs: z.number().positive().max(60_000).optional(),
  })
  .refine((alert) => (alert.webhook === undefined) !== (alert.command === undefined), 'needs a webhook or a command');
const probeSchema = z.union(
  [z.strictObject({ command }), z.strictObject({ url: z.string() })],
  'needs a command (a list) or a url',
);

/** What a configuration file may say of safety, beside the settings. */
export const safetyFields = {
  safety: safetyRulesSchema.partial().optional(),
  alerts: z.array(alertSchema).optional(),
  probes: z.record(z.string().min(1), probeSchema).optional(),
} as const;

/** The channels that a file names. @throws Misuse */
export function alertsOf(alerts: readonly z.infer<typeof alertSchema>[], file: string): readonly AlertChannel[] {
  return alerts.map(({ on = [...alertEvents], webhook: hook, command: words, attempts, withinMs }, place) => {
    const where = `${file}: alerts.${place}`;
    const delivery = {
      on,
      ...(attempts === undefined ? {} : { attempts }),
      ...(withinMs === undefined ? {} : { withinMs }),
    };
    if (words !== undefined) return commandAlert({ command: words, ...delivery });
    return saying(where, () => webhook({ url: hook?.url ?? '', headers: hook?.headers ?? {}, ...delivery }));
  });
}

/** The probes that a file names. @throws Misuse */
export function probesOf(
  probes: Readonly<Record<string, z.infer<typeof probeSchema>>>,
  file: string,
): Readonly<Record<string, Probe>> {
  const named = Object.entries(probes).map(([name, probe]) => {
    const where = `${file}: probes.${name}`;
    if ('command' in probe) return [name, commandProbe(probe.command)];
    return [name, saying(where, () => webProbe(probe.url))];
  });
  return Object.fromEntries(named);
}

/** With the place in the file; never with the value, which may be a secret. */
function saying<Value>(where: string, make: () => Value): Value {
  try {
    return make();
  } catch (thrown) {
    const what = thrown instanceof TypeError && !('code' in thrown) ? thrown.message : 'the address is none';
    throw new Misuse(where, `${where}: ${what}`);
  }
}
