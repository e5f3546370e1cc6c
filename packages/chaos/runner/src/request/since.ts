import { resolve } from 'node:path';
import { type Changes, changesSince } from '@qflow/calls';
import { type Experiment, Misuse, type Target } from '@qflow/core';
import { applicationOf } from '@qflow/systems';
import type { RunFlags } from '../terminal/run-flags.ts';

interface Run {
  readonly target: Target;
  readonly experiments: readonly Experiment[];
  readonly workingDirectory: string;
  /** The results and the baseline file, which are no change to the application. */
  readonly outputs: readonly (string | undefined)[];
  readonly warnings: string[];
}

/** Reads the changes of `--since`, and has the target's adapters watch them. Undefined: everything is tested. @throws Misuse */
export async function watchChanges(
  flags: RunFlags,
  { target, experiments, workingDirectory, outputs, warnings }: Run,
): Promise<Changes | undefined> {
  const { hosting, requests } = applicationOf(target)?.application ?? {};
  if (flags.since === undefined) return undefined;
  const other = (['case', 'seeds'] as const).find((flag) => flags[flag] !== undefined);
  if (other !== undefined)
    throw new Misuse('--since', `--since selects the endpoints of one run; leave it out with --${other}`);
  const others = experiments.filter(({ cases }) => !cases?.rewinds);
  const warn = (which: string) =>
    warnings.push(
      `Warning: --since selects only within "tests" and "traffic", on processes of this machine; ${which} run in full`,
    );
  if (!hosting?.coverage || !(hosting.tests ?? requests?.traffic) || others.length === experiments.length)
    return void warn('all experiments');
  if (others.length > 0) warn(`the other experiments, such as ${others[0]!.name},`);

  const own = outputs.flatMap((path) => (path === undefined ? [] : resolve(workingDirectory, path)));
  const changes = await changesSince(flags.since, hosting.directory, own);
  if (changes.whyAll === undefined)
    hosting.coverage.watched = { root: changes.root, files: [...changes.sources.keys()] };
  return changes;
}
