import { Misuse } from '@qflow/core';
import { sourceOf } from '@qflow/report';
import type { Catalogues, Configuration, Retention } from '@qflow/runner';
import { fitting, fromFile, readConfiguration, resolveRequest } from '@qflow/runner';
import { type Schedule, scheduleSchema } from '@qflow/runner/schedules';
import type { Io } from '@qflow/runner/terminal';
import { nextTime, whyNoCron } from '../schedules/calendar.ts';
import { selectExperiments } from './select.ts';

/** The server's view of its configuration file, as plain data. */
export interface Setup {
  readonly target: string;
  /** For people: the file, where the target has no name. */
  readonly title?: string | undefined;
  readonly environment: string;
  readonly experiments: readonly { readonly name: string; readonly question: string }[];
  readonly schedules: readonly Schedule[];
  readonly retention: Retention;
  /** Kept from the start, so that a file that breaks later still causes an alert. */
  readonly alerts: NonNullable<Configuration['alerts']>;
  readonly out: string;
  readonly warnings: readonly string[];
}

/** Checks the file as a run would, and starts nothing. @throws Misuse */
export async function readSetup(
  config: string,
  io: Pick<Io, 'environment' | 'workingDirectory'>,
  catalogues: Catalogues,
): Promise<Setup> {
  const file = readConfiguration(config, io.workingDirectory, io.environment);
  const request = await resolveRequest([], { config }, io, catalogues);
  const { experiments, obstacles } = request.wantsAll ? await fitting(request) : { ...request, obstacles: [] };
  if (experiments.length === 0) throw new Misuse(config, `${config}: no experiment can run: ${obstacles[0]?.reason}`);
  const offered = experiments.map(({ name }) => name);

  const schedules = (file.schedules ?? []).map((written, index) =>
    scheduleOf(written, offered, (key, use) => fromFile(config, io.workingDirectory, ['schedules', index, key], use)),
  );
  return {
    target: request.target.name,
    title: sourceOf(request).source,
    environment: request.environment.name,
    experiments: experiments.map(({ name, question }) => ({ name, question })),
    schedules,
    retention: file.retention ?? {},
    alerts: file.alerts ?? [],
    out: file.out ?? 'results',
    warnings: request.warnings,
  };
}

/** `placed` adds the place of a key in the file to an error. */
function scheduleOf(
  written: unknown,
  offered: readonly string[],
  placed: <Value>(key: keyof Schedule, use: () => Value) => Value,
): Schedule {
  const refuse = (key: keyof Schedule, problem: string): never =>
    placed(key, () => {
      throw new Misuse(key, problem);
    });
  const schedule = scheduleSchema.parse(written);
  const experiments = placed('experiments', () => selectExperiments(offered, schedule.experiments ?? offered));
  if ((schedule.pick ?? 0) > experiments.length) {
    refuse('pick', `must be at most ${experiments.length}, the number of experiments to pick from`);
  }
  const problem = whyNoCron(schedule.cron);
  if (problem !== null) refuse('cron', `must be a cron expression such as '30 10 * * mon-fri': ${problem}`);
  if (nextTime(schedule, Date.now()) === null) {
    refuse('cron', 'never starts a run; check its dates, the working hours and the blackouts');
  }
  return { ...schedule, experiments };
}
