import { groupsOf } from '@qflow/core';
import { describeForecast, type Forecast, sumOf } from './forecast.ts';
import { type Job, jobsOf } from './jobs.ts';
import type { UntestedReason } from './model/untested.ts';
import type { Observed } from './observed.ts';
import type { Plan, PlanRow } from './plan.ts';

interface Options {
  /** Such as `tests`. */
  readonly source: string;
  forecastOf(job: Job): Forecast;
  whyUntested(untestedReason: UntestedReason): string;
  /** So many jobs get a core at once. */
  readonly cores?: number;
  /** Further work, each with its line. */
  readonly others?: readonly (Forecast & { readonly line: string })[];
  /** Lines that come before the expected time. */
  readonly remarks?: readonly string[];
}

export const NO_CASE = 'no case would run; the list of endpoints has the cause for each';
const WITHOUT_CASE = 'no case, since none could hold or fail one of its calls';

/** A plan as the lines of `--try`, with the number of its cases. */
export function previewOf(observed: Observed, plan: Plan, options: Options) {
  const { source, cores = 1, others = [], remarks = [] } = options;
  const jobs = jobsOf(plan).map((job) => ({ ...job, forecast: options.forecastOf(job) }));

  function textOf({ cause, path, untestedReason }: PlanRow): string {
    if (cause === 'skip') return 'skipped';
    if (path === undefined)
      return untestedReason ? `untested: ${options.whyUntested(untestedReason)}` : 'not replayed in time';
    const own = jobs.filter((job) => job.path === path);
    const forecast = sumOf(own.map((job) => job.forecast));
    if (forecast.cases === 0) return WITHOUT_CASE;
    if (path.sample.test === undefined) return `${describeForecast(forecast)}; ${path.effect}`;
    const partners = own.flatMap(({ sample, pairings, borrowings }) => [
      ...pairings.map(({ alternatives: [one] }) => (one.first === sample ? one.second : one.first)),
      ...borrowings.map(({ donor }) => donor),
    ]);
    const names = [...new Set(partners.map(({ endpoint }) => endpoint))].join(', ');
    return `${describeForecast(forecast)}; ${path.effect} (${path.sample.test})${names && `; partners: ${names}`}`;
  }

  const shown = plan.rows.filter(
    ({ cause, path }) => cause !== 'not-selected' || jobs.some((job) => job.path === path),
  );
  const endpoints = groupsOf(shown, ({ planned }) => planned.endpoint.name).toSorted(([one], [other]) =>
    one.planned.endpoint.name < other.planned.endpoint.name ? -1 : 1,
  );
  const width = Math.max(...shown.map(({ planned }) => planned.endpoint.name.length));
  const { cases, ms } = sumOf([...jobs.map(({ forecast }) => forecast), ...others]);
  const parallel = Math.max(1, Math.min(cores, jobs.length));
  const expected = `${describeForecast({ cases, ms: ms / parallel })}${parallel > 1 ? ` on ${parallel} cores` : ''}`;
  const lines = [
    `Write endpoints of the ${source}: ${endpoints.length}${shown.length > endpoints.length ? `, with ${shown.length} paths` : ''}`,
    ...endpoints.flatMap((rows) =>
      rows.map((row, place) => `  ${(place === 0 ? row.planned.endpoint.name : '').padEnd(width)}  ${textOf(row)}`),
    ),
    ...(shown.length < plan.rows.length ? [`Not selected: ${plan.rows.length - shown.length}`] : []),
    ...(observed.queries.length === 0 ? [] : [`These only query, and count as reads: ${observed.queries.join(', ')}`]),
    ...others.map(({ line }) => line),
    ...remarks,
    `Expected: ${expected}. Findings, jobs and restarts add to that.`,
  ];
  return { lines, cases };
}
