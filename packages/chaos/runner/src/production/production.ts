import { realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { Misuse, missingGuard, type Production } from '@qflow/core';
import { millisecondsOf } from '../configuration/duration.ts';
import { refusalIn } from '../configuration/guarded-file.ts';
import type { Configuration } from '../configuration/schema.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import { fileBudget } from './budget.ts';

/** About 0.05 % of a week. */
const BAD_SECONDS_PER_WEEK = 300;
/** A fault shows in Prometheus only after a scrape or two. */
const rampPauses = { direct: '3s', scraped: '30s' };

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
