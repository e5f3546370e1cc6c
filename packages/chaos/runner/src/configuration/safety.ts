import { type AlertChannel, alertEvents, Misuse, type Probe, type SafetyRules, safetyRulesSchema } from '@qflow/core';
import { commandAlert, commandProbe, webhook, webProbe } from '@qflow/host';
import * as z from 'zod';
import { endpointOf } from '../probes/endpoint.ts';
import { httpProbe } from '../probes/http-probe.ts';
import { prometheusProbe } from '../probes/prometheus-probe.ts';
import { duration, millisecondsOf, offset } from './duration.ts';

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
/** The keys that each kind of probe takes, by the key that selects it. */
const probeKinds: Readonly<Record<string, readonly string[]>> = {
  command: [],
  url: [],
  http: ['status', 'contains', 'headers', 'timeout'],
  prometheus: ['query', 'maxAge', 'headers', 'timeout'],
};
const probeSchema = z
  .strictObject({
    command: command.describe('A program that prints a number.'),
    url: z.string().describe('An address whose whole response is a number.'),
    http: z.string().describe('An address to GET. The reading is the response time in milliseconds.'),
    status: z.int().min(200).max(599).describe('The healthy status. Default: any from 200 to 299.'),
    contains: z.string().min(1).describe('Text of a healthy response.'),
    prometheus: z.string().describe('The base address of a Prometheus server.'),
    query: z.string().min(1).max(4_000).describe('PromQL that returns one number.'),
    maxAge: duration.describe('Older samples count as no data. Default: 60s.'),
    headers: z.record(z.string(), z.string()),
    timeout: duration.refine((time) => !(millisecondsOf(time) > 4_000), 'must be at most 4s').describe('Default: 2s.'),
  })
  .partial()
  .superRefine((probe, context) => {
    const refuse = (message: string, ...path: string[]): void => context.addIssue({ code: 'custom', message, path });
    const kind = Object.keys(probeKinds).find((key) => key in probe);
    if (kind === undefined) return refuse('needs one of http, prometheus, command and url');
    const stray = Object.keys(probe).find((key) => key !== kind && !probeKinds[kind]?.includes(key));
    if (stray !== undefined) refuse(`does not go with "${kind}"; remove one of them`, stray);
    if (kind === 'prometheus' && probe.query === undefined) refuse('needs a query, such as min(up)');
  });

/** The keys under `safety` that apply in production. */
export const productionFields = {
  allowWrites: z.boolean().describe('In production, sends the write requests too. Default: false.'),
  rampPause: duration.describe('The wait after each step of the ramp. Default: 3s, and 30s with a Prometheus probe.'),
  badSecondsPerWeek: z
    .int()
    .min(0)
    .max(604_800)
    .describe('Seconds with a breached signal in any 7 days. Default: 300.'),
  budgetDirectory: z
    .string()
    .min(1)
    .describe('Where bad seconds are recorded. Default: in .qflow-chaos beside this file.'),
};

const objectivesSchema = z
  .strictObject({
    rto: offset.describe('Recovery time objective: the longest acceptable outage.'),
    rpo: offset.describe('Recovery point objective: the longest acceptable span of lost writes.'),
  })
  .partial();

/** What a configuration file may say of safety, beside the settings. */
export const safetyFields = {
  production: z.boolean().optional().describe('The target has real users: turns on guards that no flag turns off.'),
  safety: safetyRulesSchema.omit({ accept: true, baseline: true }).extend(productionFields).partial().optional(),
  alerts: z.array(alertSchema).optional(),
  probes: z.record(z.string().min(1), probeSchema).optional(),
  objectives: objectivesSchema.optional().describe('For the audit record. They change no verdict.'),
} as const;

/** The rules among the keys of `safety`. */
export const rulesOf = (safety: object = {}): SafetyRules => z.object(safetyRulesSchema.shape).parse(safety);

export const objectivesOf = ({ rto, rpo }: z.input<typeof objectivesSchema> = {}) => ({
  ...(rto === undefined ? {} : { rtoMs: millisecondsOf(rto) }),
  ...(rpo === undefined ? {} : { rpoMs: millisecondsOf(rpo) }),
});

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
  const named = Object.entries(probes).map(([name, probe]) => [
    name,
    saying(`${file}: probes.${name}`, () => probeOf(probe)),
  ]);
  return Object.fromEntries(named);
}

function probeOf(probe: z.infer<typeof probeSchema>): Probe {
  if (probe.command !== undefined) return commandProbe(probe.command);
  if (probe.url !== undefined) return webProbe(probe.url);
  const { http, prometheus = '', query, headers = {}, timeout = '2s', maxAge = '60s' } = probe;
  const endpoint = endpointOf(http ?? prometheus, headers, millisecondsOf(timeout));
  return query === undefined ? httpProbe(endpoint, probe) : prometheusProbe(endpoint, query, millisecondsOf(maxAge));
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
