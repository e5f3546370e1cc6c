// Commands import this file late: on this machine alone they need no platform.
import { dirname, resolve } from 'node:path';
import type { ClusterCommands, PlatformIo } from '@qflow/core';
import { openConfiguration, platforms, withVariables } from '@qflow/runner';
import type { Io } from '@qflow/runner/terminal';

export { platforms };

/** The commands of the platform that `--context` names. */
export const cluster: ClusterCommands = platforms.flatMap((platform) => platform.cluster ?? [])[0]!;

export const platformIo = ({ out, error, environment, workingDirectory }: Io): PlatformIo => ({
  out,
  error,
  open(config) {
    const file = openConfiguration(config, workingDirectory);
    const filled = (target: object) => withVariables({ ...file, said: { target } }, environment, () => undefined);
    return {
      ...file,
      base: dirname(resolve(workingDirectory, config)),
      filled: (target) => (filled(target) as { target: unknown }).target,
    };
  },
});
