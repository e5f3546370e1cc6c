import {
  checkOfFinding,
  EVERY_CHECK,
  type Experiment,
  frameworkChecks,
  type KnownCoverage,
  Misuse,
  namesBehind,
  type Registry,
  type SafetyRules,
  suiteOf,
} from '@qflow/core';
import type { AcceptEntry } from '@qflow/report';
import * as z from 'zod';
import { suggestion } from '../terminal/nearest.ts';

const entryWanted = 'must be a list of entries such as { check: drains, why: the load balancer drains first }';
const inWanted = 'must be the name of an experiment or a suite, or a list of them';

const idWanted = 'must be the id of a finding as a run prints it, such as serial-order-1a2b3c4d';

export const findingField = z.string(idWanted).refine((id) => checkOfFinding(id) !== undefined, idWanted);
export const untilField = z.iso.date('must be a date such as 2027-03-31');

const entrySchema = z
  .strictObject(
    {
      check: z.string('must be the name of a check, such as drains').min(1).optional(),
      finding: findingField.optional(),
      why: z.string('must say why the failure is accepted').trim().min(1, 'must say why the failure is accepted'),
      in: z.union([z.string(), z.array(z.string()).min(1, inWanted)], inWanted).optional(),
      until: untilField.optional(),
    },
    { error: ({ code }) => (code === 'invalid_type' ? entryWanted : undefined) },
  )
  .refine(
    ({ check, finding }) => (check === undefined) !== (finding === undefined),
    'must have either "finding" or "check"',
  );

export const acceptSchema = z
  .array(entrySchema, entryWanted)
  .describe('Known failures. Each check still runs, and decides nothing.');

/** The name of a promise is taken for that of its check. */
const aliases: Readonly<Record<string, string>> = { honestErrors: 'honest-errors' };

/** An entry lasts to the end of its `until`, in UTC. */
export const expiryOf = (until: string | undefined, now = new Date()) =>
  until === undefined ? {} : { until, ...(until < now.toISOString().slice(0, 10) && { isExpired: true as const }) };

/** The entries as the audit record lists them. */
export const acceptancesOf = (entries: z.input<typeof acceptSchema> = [], now = new Date()): readonly AcceptEntry[] =>
  entries.map(({ finding, check = checkOfFinding(finding!)!, why, in: names, until }) => ({
    check: Object.hasOwn(aliases, check) ? aliases[check]! : check,
    ...(finding !== undefined && { finding }),
    why,
    ...(names !== undefined && { in: [names].flat().flatMap(namesBehind) }),
    ...expiryOf(until, now),
  }));

/** An entry of `accept` does not say where its finding was seen, so it counts as fixed only after all of its scope has run. */
export function withExperiments(
  entry: AcceptEntry,
  listed: readonly string[],
  all: readonly Experiment[],
): AcceptEntry {
  if (entry.finding === undefined || entry.file !== undefined) return entry;
  const scope = entry.in ?? listed;
  const covered = all.filter((one) => scope.includes(one.name) || scope.includes(suiteOf(one)));
  return { ...entry, experiments: covered.map(({ name }) => name) };
}

/** No finding may fail a run that writes a baseline file, or end its search. */
export function acceptRules(
  entries: readonly AcceptEntry[],
  baseline?: KnownCoverage,
): Pick<SafetyRules, 'accept' | 'baseline'> {
  const accept = [
    ...entries
      .filter(({ isExpired, damage }) => !isExpired || damage !== undefined)
      .map(({ until, experiments, endpoints, seenIn, title, file, isOutdated, ...rule }) => rule),
    ...(baseline?.isUpdated ? [{ check: EVERY_CHECK, why: 'recorded by --update-baseline' }] : []),
  ];
  return { ...(accept.length > 0 && { accept }), ...(baseline && { baseline }) };
}

/** @throws Misuse for a check or an experiment that does not exist */
export function checkNamesOf(entry: AcceptEntry, experiments: readonly Experiment[], registry: Registry): void {
  const ofExperiments = experiments.flatMap(({ checks }) => checks);
  const checks = [...[...frameworkChecks(null), ...ofExperiments].map(({ name }) => name), ...registry.checks.names];
  const places = experiments.flatMap((one) => [one.name, suiteOf(one)]);
  const refuse = (noun: string, name: string, known: readonly string[]): never => {
    throw new Misuse(name, `there is no ${noun} "${name}"${suggestion(name, known) || '; a run prints the name'}`);
  };
  if (!checks.includes(entry.check)) refuse('check', entry.check, checks);
  for (const name of entry.in ?? []) if (!places.includes(name)) refuse('experiment or suite', name, places);
}
