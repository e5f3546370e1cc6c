import {
  type Catalogues,
  dryRun,
  lastFailed,
  type Mode,
  type RunRequest,
  requestFor,
  runExperiments,
  runResolved,
  tryOnly,
} from '@qflow/runner';
import type { Io, RunFlags } from '@qflow/runner/terminal';
import { unusedFileNote, withNamedConfiguration } from './run-files.ts';
import { printingJson } from './run-json.ts';

export { catalogues } from '@qflow/runner';

/** `run` and `explore`. Resolves with the exit code. @throws Misuse before anything is started */
export function run(
  words: readonly string[],
  given: RunFlags & { readonly json?: true },
  io: Io,
  catalogues: Catalogues,
): Promise<number> {
  const { names, flags } = withNamedConfiguration(words, given, io);
  if (!given.json) return runNamed(names, flags, io, catalogues);
  return printingJson(io, (aside, watched) => runNamed(names, flags, aside, catalogues, watched));
}

async function runNamed(
  names: readonly string[],
  flags: RunFlags,
  io: Io,
  catalogues: Catalogues,
  watched = (mode: Mode): Mode => mode,
): Promise<number> {
  const failed = flags.lastFailed && (await lastFailed(names, flags, io, catalogues));
  if (failed === null) {
    io.out('No experiment has failed without passing since, so nothing was run.\n');
    return 0;
  }
  const request = await requestFor(
    failed?.names ?? names,
    failed ? { ...flags, seed: failed.seed, ...(failed.endpoint && { endpoint: failed.endpoint }) } : flags,
    io,
    catalogues,
  );
  const note = unusedFileNote(flags, io);
  if (note !== undefined) io.error(note);
  const exitCode = await runResolved(watched(await modeOf(request, flags)), request, flags, io);
  if (note !== undefined) io.error(note);
  return exitCode;
}

async function modeOf({ isRealSearch, seeds, searchMs }: RunRequest, flags: RunFlags): Promise<Mode> {
  if (flags.try) return tryOnly;
  if ((seeds ?? searchMs) === null) return flags.dryRun ? dryRun : runExperiments;
  const { dryRunSearch, searchSimulation, searchSystem } = await import('../many-runs.ts');
  if (!isRealSearch) return searchSimulation;
  return flags.dryRun ? dryRunSearch : searchSystem;
}
