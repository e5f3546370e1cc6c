import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Misuse } from '@qflow/core';
import { openConfiguration } from '@qflow/runner';
import type { Io, RunFlags } from '@qflow/runner/terminal';

/** A configuration among the names counts as `--config`. The file of one experiment stays a name. @throws Misuse */
export function withNamedConfiguration(names: readonly string[], flags: RunFlags, { workingDirectory }: Io) {
  if (flags.config !== undefined) return { names, flags };
  const [config, second] = names.filter((name) => {
    if (!/\.(ya?ml|json)$/i.test(name)) return false;
    const said = Object(openConfiguration(name, workingDirectory, 'file').said);
    return 'target' in said || !['name', 'timeline', 'extends'].some((key) => key in said);
  });
  if (config === undefined) return { names, flags };
  if (second !== undefined) throw new Misuse(second, `${config} and ${second} are both configurations; name only one`);
  return { names: names.filter((name) => name !== config), flags: { ...flags, config } };
}

export const usualFileIn = ({ workingDirectory }: Io): string | undefined =>
  ['chaos.yaml', 'chaos.yml'].find((name) => existsSync(join(workingDirectory, name)));

/** The project's chaos.yaml, if it has `target.tests`. @throws Misuse for a file that is not YAML */
export function fileWithTests(io: Io): string | undefined {
  const file = usualFileIn(io);
  if (file === undefined) return undefined;
  const { target } = Object(openConfiguration(file, io.workingDirectory, 'file').said);
  return 'tests' in Object(target) ? file : undefined;
}

/** A run without a file tests Qflow, and its pass could be taken for a pass of the project beside it. */
export function unusedFileNote({ config, target, ownTests }: RunFlags, io: Io): string | undefined {
  if ((config ?? target ?? ownTests) !== undefined) return undefined;
  const file = usualFileIn(io);
  return file && `Note: this run tests Qflow, and does not use ${file}. To test your system, add --config ${file}\n`;
}
