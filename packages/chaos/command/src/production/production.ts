import { realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { Misuse, missingGuard, type Production } from '@qflow/core';
import { openConfiguration, type Path } from '../configuration/document.ts';
import { millisecondsOf } from '../configuration/duration.ts';
import { productionFields } from '../configuration/safety.ts';
import type { Configuration } from '../configuration/schema.ts';
import type { RunFlags } from '../flags.ts';
import { fileBudget } from './budget.ts';
import { possibleWrites, withoutWrites } from './reads-only.ts';

/** About 0.05 % of a week. */
const BAD_SECONDS_PER_WEEK = 300;
/** A fault shows in Prometheus only after a scrape or two. */
const rampPauses = { direct: '3s', scraped: '30s' };

/** The file as production may use it: without the write requests, unless it allows them. @throws Misuse */
export function guardedFile(file: Configuration, config: string, workingDirectory: string): Configuration {
  const refuse = refusalIn(config, workingDirectory);
  const { production, safety = {}, probes = {}, target } = file;
  if (production !== undefined) requireLiterals(config, workingDirectory);
  if (production !== true) {
    const unused = Object.keys(productionFields).find((key) => key in safety);
    if (unused !== undefined && production === undefined)
      throw refuse(['safety', unused], 'applies only with "production: true"');
    return file;
  }
  const watched = (safety.stopConditions ?? []).flatMap((condition) =>
    condition.stop === 'probe' ? condition.probe : [],
  );
  const unknown = watched.find((name) => !Object.hasOwn(probes, name));
  if (unknown !== undefined)
    throw refuse(['safety', 'stopConditions'], `there is no probe "${unknown}"; add it to "probes"`);
  const idle = Object.keys(probes).find((name) => !watched.includes(name));
  if (idle !== undefined) {
    throw refuse(
      ['probes', idle],
      `guards nothing; add { stop: probe, probe: ${idle}, above: LIMIT } to safety.stopConditions`,
    );
  }
  if (safety.allowWrites === true || typeof target !== 'object') return file;

  const reading = withoutWrites(target);
  const [write] = possibleWrites(reading, ['target']);
  if (write !== undefined)
    throw refuse(write.path, `${write.reason}; in production change it, or set safety.allowWrites: true`);
  return { ...file, target: reading };
}

/** No variable may turn a guard off. */
function requireLiterals(config: string, workingDirectory: string): void {
  const { production, safety, faults = {} } = openConfiguration(config, workingDirectory).said as Configuration;
  const switches: readonly (readonly [Path, unknown])[] = [
    [['production'], production],
    [['safety', 'allowWrites'], safety?.allowWrites],
    ...Object.entries(faults).map(([name, { safe }]) => [['faults', name, 'safe'], safe] as const),
  ];
  const [path] = switches.find(([, value]) => typeof value === 'string') ?? [];
  if (path !== undefined) throw refusalIn(config, workingDirectory)(path, 'must be true or false, not a variable');
}

/** The guards of a run; undefined outside production. @throws Misuse when the run lacks a requirement */
export function productionOf(
  { production, safety = {}, probes = {} }: Configuration,
  { config = '', target, seeds, searchFor }: RunFlags,
  workingDirectory: string,
  run: Parameters<typeof missingGuard>[0],
): Production | undefined {
  if (production !== true) return undefined;
  const refuse = (reason: string): Misuse => refusalIn(config, workingDirectory)(['production'], reason);
  if (target !== undefined) throw refuse('takes the target from the file; remove --target');
  if ((seeds ?? searchFor) !== undefined)
    throw refuse('allows no search and no range of seeds; use "run" without --seeds');
  const missing = missingGuard(run);
  if (missing !== null) throw refuse(missing);

  const isScraped = Object.values(probes).some((probe) => probe.prometheus !== undefined);
  const {
    allowWrites = false,
    rampPause = isScraped ? rampPauses.scraped : rampPauses.direct,
    badSecondsPerWeek = BAD_SECONDS_PER_WEEK,
    budgetDirectory = `.qflow-chaos/budget-${encodeURIComponent(run.target.name)}`,
  } = safety;
  // Beside the file: in the results or the state directory, a flag or a variable could reset the budget.
  const directory = resolve(dirname(realpathSync(resolve(workingDirectory, config))), budgetDirectory);
  return { allowWrites, rampPauseMs: millisecondsOf(rampPause), budget: fileBudget(directory, badSecondsPerWeek) };
}

/** One line for the start of a run and for its plan. @throws Misuse when the budget cannot be read */
export function describeProduction({ allowWrites, rampPauseMs, budget }: Production): string {
  try {
    return `Production: ${allowWrites ? 'reads and writes' : 'reads only'}; faults ramp up in 3 steps, each followed by a pause of ${rampPauseMs / 1_000} s; ${budget.spent()} of ${budget.limit} bad seconds spent in 7 days`;
  } catch (thrown) {
    throw new Misuse('--config', `the budget cannot be kept: ${(thrown as Error).message}`);
  }
}

const refusalIn =
  (config: string, workingDirectory: string) =>
  (path: Path, reason: string): Misuse =>
    new Misuse(config, `${openConfiguration(config, workingDirectory).placeOf(path)}: ${path.join('.')}: ${reason}`);
