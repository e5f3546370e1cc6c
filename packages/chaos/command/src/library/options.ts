import {
  type ChaosTestConfig,
  type Environment,
  type Experiment,
  Misuse,
  type Plugin,
  type RunnerOptions,
  resolveSettings,
  type SuiteOptions,
  type System,
  type Target,
} from '@qflow/core';
import { settingNames } from '@qflow/runner';
import { suggestion } from '@qflow/runner/terminal';
import * as z from 'zod';

type Settings = { readonly [Name in keyof ChaosTestConfig]?: ChaosTestConfig[Name] | undefined };

/** Any part of `ChaosTestConfig`, and what to run it on. Every default is that of `qflow-chaos run`. */
export interface ChaosOptions
  extends Settings,
    Partial<Omit<SuiteOptions & RunnerOptions, 'environment' | 'target' | 'settings' | 'production' | 'source'>> {
  /** Default `qflow`. */
  readonly target?: string | Target | System;
  /** Default `processes`. */
  readonly environment?: string | Environment;
  /** Suites, names or experiments. Default: all. */
  readonly experiments?: readonly (string | Experiment)[];
  readonly plugins?: readonly Plugin[];
  /** Default: a new directory under `results/`. */
  readonly out?: string;
  /** The path of a baseline file. Only findings that it lacks fail the run. */
  readonly baseline?: string;
  /** The settings as one object. With it, no `CHAOS_` variable is read. */
  readonly settings?: Settings;
}

const nameOrValue = z.union(
  [z.string(), z.object({})],
  'must be a name or a value; call a function such as simulation()',
);
const list = (entry: z.ZodType = z.object({}, 'must be an object')) => z.array(entry, 'must be a list');
const seed = 'must be a whole number from 0 to 4294967295';
const checked = z
  .object(
    {
      target: nameOrValue,
      environment: nameOrValue,
      experiments: list(z.union([z.string(), z.object({ name: z.string() })], 'must be a name or an experiment')),
      names: list(z.string('must be a name')),
      catalogue: list(),
      plugins: list(),
      reporters: list(),
      metrics: list(),
      alerts: list(),
      seed: z.int(seed).min(0, seed).max(0xffff_ffff, seed),
      baseline: z.string('must be a path'),
      out: z.string('must be a path'),
    },
    'must be an object, such as { failureRate: 0.1 }',
  )
  .partial();

const unchecked = [
  'settings',
  'place',
  'runId',
  'version',
  'killSwitch',
  'strict',
  'replayFlags',
  'elsewhere',
  'bounds',
  'rules',
  'probes',
  'endsOnFailure',
  'signal',
  'onProgress',
] satisfies (keyof ChaosOptions)[];

/** A misspelt setting would run another experiment than the caller means. @throws Misuse */
export function validate(options: ChaosOptions): void {
  const issue = checked.safeParse(options).error?.issues[0];
  if (issue !== undefined) throw new Misuse('options', `${['options', ...issue.path].join('.')} ${issue.message}`);
  const wired = (['killSwitch', 'version'] as const).find(
    (key) => options[key] !== undefined && options.place === undefined,
  );
  if (wired !== undefined) throw new Misuse(wired, `options.${wired} applies only with options.place; leave it out`);
  const known = [...settingNames, ...Object.keys(checked.shape), ...unchecked];
  const unknown = Object.keys(options).find((key) => !known.includes(key));
  if (unknown !== undefined) throw new Misuse(unknown, `there is no option "${unknown}"${suggestion(unknown, known)}`);
}

/** Option over variable over default. @throws Misuse */
export function settingsOf(options: ChaosOptions): ChaosTestConfig {
  const given = Object.entries(options).filter(([name, value]) => settingNames.includes(name) && value !== undefined);
  const settings = {
    ...(options.settings ?? resolveSettings({ variables: process.env })),
    ...Object.fromEntries(given),
  };
  return resolveSettings({ file: { path: 'options', settings } });
}
