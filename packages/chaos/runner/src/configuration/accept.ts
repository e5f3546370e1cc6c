import { type Experiment, frameworkChecks, Misuse, type Registry, type SafetyRules, suiteOf } from '@qflow/core';
import * as z from 'zod';
import { suggestion } from '../terminal/nearest.ts';

const entryWanted = 'must be a list of entries such as { check: drains, why: the load balancer drains first }';
const inWanted = 'must be the name of an experiment or a suite, or a list of them';

const entrySchema = z.strictObject(
  {
    check: z.string('must be the name of a check, such as drains').min(1),
    why: z.string('must say why the failure is accepted').trim().min(1, 'must say why the failure is accepted'),
    in: z.union([z.string(), z.array(z.string()).min(1, inWanted)], inWanted).optional(),
    until: z.iso.date('must be a date such as 2027-03-31').optional(),
  },
  { error: ({ code }) => (code === 'invalid_type' ? entryWanted : undefined) },
);

export const acceptSchema = z
  .array(entrySchema, entryWanted)
  .describe('Known failures. Each check still runs, and decides nothing.');

/** The name of a promise is taken for that of its check. */
const aliases: Readonly<Record<string, string>> = { honestErrors: 'honest-errors' };

/** The entries as the audit record lists them. One lasts to the end of its `until`, in UTC. */
export const acceptancesOf = (entries: z.input<typeof acceptSchema> = [], now = new Date()) =>
  entries.map(({ check, why, in: names, until }) => ({
    check: Object.hasOwn(aliases, check) ? aliases[check]! : check,
    why,
    ...(names !== undefined && { in: [names].flat() }),
    ...(until !== undefined && { until }),
    ...(until !== undefined && until < now.toISOString().slice(0, 10) && { isExpired: true as const }),
  }));

export type Acceptance = ReturnType<typeof acceptancesOf>[number];

export const withAccepted = (rules: SafetyRules, entries: readonly Acceptance[]): SafetyRules =>
  entries.length === 0
    ? rules
    : {
        ...rules,
        accept: entries.filter(({ isExpired }) => !isExpired).map(({ until, isExpired, ...entry }) => entry),
      };

/** @throws Misuse for a check or an experiment that does not exist */
export function checkNamesOf(entry: Acceptance, experiments: readonly Experiment[], registry: Registry): void {
  const ofExperiments = experiments.flatMap(({ checks }) => checks);
  const checks = [...[...frameworkChecks(null), ...ofExperiments].map(({ name }) => name), ...registry.checks.names];
  const places = experiments.flatMap((one) => [one.name, suiteOf(one)]);
  const refuse = (noun: string, name: string, known: readonly string[]): never => {
    throw new Misuse(name, `there is no ${noun} "${name}"${suggestion(name, known) || '; a run prints the name'}`);
  };
  if (!checks.includes(entry.check)) refuse('check', entry.check, checks);
  for (const name of entry.in ?? []) if (!places.includes(name)) refuse('experiment or suite', name, places);
}
