import { once } from 'node:events';
import type { CaseRun, ProgramExit } from '@qflow/core';
import { type Application, withAddresses } from '@qflow/systems';
import { trafficSettingsOf } from '../../../instruments/settings.ts';

/** The longest delay that a timer takes. The recording ends a command that has gone silent. */
export const UNBOUNDED_MS = 2 ** 31 - 1;
/** A POST to this path of the proxy ends a manual recording. */
export const DONE_PATH = '/.qflow-chaos/done';

/** Runs the commands in turn, also after one has failed. Resolves with the first failure, or else the last exit. */
export async function runCommands(
  { cluster }: CaseRun,
  application: Application,
  commands: readonly (readonly string[])[],
  url: string,
  signal: AbortSignal,
): Promise<ProgramExit> {
  if (cluster.commands === undefined)
    throw new Error('this run has no directory for results, so it starts no commands');
  const fill = (text: string) => withAddresses(text, application, cluster, url);
  const variables = Object.entries(trafficSettingsOf(application).env);
  const environment = Object.fromEntries(
    await Promise.all(variables.map(async ([name, text]) => [name, await fill(text)])),
  );
  const exits: ProgramExit[] = [];
  for (const command of commands) {
    const [executable = '', ...words] = await Promise.all(command.map(fill));
    const program = { executable, arguments: words, environment, directory: application.hosting.directory };
    exits.push(await cluster.commands.query(program, UNBOUNDED_MS, { withStdout: true, signal }));
    if (signal.aborted) return exits.at(-1)!;
  }
  return exits.find(({ code }) => code !== 0) ?? exits.at(-1)!;
}

/** Waits for Enter, or for the signal. */
export async function awaitUser(run: CaseRun, url: string, signal: AbortSignal): Promise<undefined> {
  const { stdin } = process;
  run.tell?.(
    `Recording at ${url}. Use the application there, then ${stdin.isTTY ? 'press Enter' : `run: curl -X POST ${url}${DONE_PATH}`}`,
  );
  if (stdin.isTTY)
    await once(stdin.resume(), 'data', { signal })
      .catch(() => undefined)
      .finally(() => stdin.pause());
  else if (!signal.aborted) await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
}
