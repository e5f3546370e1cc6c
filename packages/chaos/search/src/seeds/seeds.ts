import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Halted, type KillSwitch, misfit, printRunFile, type RunFile } from '@qflow/core';
import type { Admitted, Catalogues, RunOrder, RunReport, RunRequest } from '@qflow/runner';
import { listen, nameOf, replayCommand, thisProgram, writeShard } from '@qflow/runner';
import { shownPath, Unwritten } from '@qflow/runner/results';
import type { Io } from '@qflow/runner/terminal';
import { type Executor, runAll } from '../loop/loop.ts';
import { writeSummary } from '../loop/summary.ts';
import { type Runs, runsInPlace } from '../runs/runs.ts';
import { runsInThreads } from '../runs/threads.ts';
import { configFlag, replayFlagsOf, replayOf, withModule } from '../runs/with-module.ts';
import { documentOf } from './document.ts';
import { lostReport } from './lost-report.ts';
import { printed, printedRegressions } from './print.ts';
import { Progress } from './progress.ts';
import { type Regression, regressionsOf } from './regressions.ts';
import type { Saved } from './saved.ts';
import { searchedWorlds } from './searched-worlds.ts';
import { type Shrinking, shrinkAndSave } from './shrink-and-save.ts';
import { type Group, Tally } from './tally.ts';
import { worldsOfSeeds } from './worlds.ts';

/** Runs many simulated worlds side by side, those of a range of seeds or those that search chooses, and sums up. Resolves with the exit code. */
export async function seeds({ request: asked, directory, killSwitch, io }: Admitted): Promise<number> {
  const catalogues = await withModule(asked.catalogues, asked.module);
  const request = asked.seeds === null ? whatRuns(asked) : asked;
  const { experiments, target, targetName, seeds: range, draws } = request;
  const say = (line: string): void => io.error(`${line}\n`);
  const commandOf = (file: RunFile): string => replayCommand(file, draws) + configFlag(catalogues, io.workingDirectory);
  const program = thisProgram();
  const worlds =
    range === null
      ? await searchedWorlds(request, program, io.workingDirectory)
      : worldsOfSeeds(request, range, program);
  const runs = openRuns(request.jobs, io, catalogues);
  const ending = endingOf(io, killSwitch, say, () => void runs.close());
  try {
    directory.create();
    say(
      `${experiments.length} ${experiments.length === 1 ? 'experiment' : 'experiments'} with ${targetName} ${target.version} ` +
        `in simulation, ${worlds.what}, ${runs.width} at a time${request.shard ? `, ${nameOf(request.shard)}` : ''}`,
    );
    const tally = new Tally(target.extension?.marks);
    const progress = new Progress(tally, worlds, say);
    const kept = new Map<RunReport, Saved>();
    let written = 0;
    const save = (report: RunReport): Saved => {
      written += 1;
      const replay = worlds.areSeeds ? commandOf(report.file) : null;
      return keep(report, replay, written, { directory, catalogues, workingDirectory: io.workingDirectory, say });
    };
    const regressions: Regression[] = [];
    const uncompared: RunReport[] = [];

    const ended = (report: Compared): void => {
      const { before = null } = report;
      if (before?.isLost === true) uncompared.push(before);
      else if (before !== null) regressions.push(...regressionsOf(before, report, commandOf(report.file)));
      if (report.failure !== null) {
        const saved = save(report);
        kept.set(report, saved);
        say(`FAIL ${report.file.experiment} seed ${report.file.seed}: ${report.file.outcome.reason}`);
        say(`     replay: ${saved.replay}`);
      }
      progress.ended();
    };
    const { stopsAtFailure, strict } = request;
    const executor = executorOf(runs, request.against, ending.signal);
    await runAll<RunOrder, Compared>({ source: worlds, executor, summary: tally, stopsAtFailure, ended });
    const isCutShort = ending.signal.aborted || (stopsAtFailure && kept.size > 0);
    progress.tell();
    worlds.end?.(say);

    const saved = new Map<Group, Saved>(
      tally
        .groups()
        .map((group) => [
          group,
          kept.get(group.first) ?? (worlds.areSeeds ? { replay: commandOf(group.first.file) } : save(group.first)),
        ]),
    );
    if (request.shrinkWithinMs > 0) {
      const { shrinkWithinMs: withinMs } = request;
      const where = { runs, catalogues, directory, workingDirectory: io.workingDirectory };
      await shrinkAndSave(saved, { ...where, program, withinMs, say, signal: ending.signal }).catch(sayUnwritten(say));
    }

    const { signal } = ending;
    const { hasResidue } = tally;
    const ownCode = tally.exitCode({ signal, isHalted: signal.reason instanceof Halted, hasResidue, strict });
    // What got worse counts as a failure, also where the run alone only stayed open.
    const exitCode = regressions.length > 0 && (ownCode === 0 || ownCode === 3) ? 1 : ownCode;
    const document = documentOf({ request, program, tally, saved, regressions, exitCode });
    io.out(printed(document));
    if (request.against !== null) io.out(printedRegressions(regressions, tally.runs, uncompared));
    io.out('\n');
    const part = { kind: 'seeds', document, isCutShort, hasResidue, uncompared: uncompared.length } as const;
    return writeSummary('seeds.json', document, { directory, io }, () => writeShard(request, part, directory, io));
  } finally {
    ending.stop();
    await runs.close();
  }
}

/** Search learns nothing from what cannot run in simulation. Where nothing else was asked for, each says why it cannot. */
function whatRuns(request: RunRequest): RunRequest {
  const experiments = request.experiments.filter((one) => misfit(one, request.environment, request.target) === null);
  return experiments.length === 0 ? request : { ...request, experiments };
}

/** Aborted by a signal of the user's, or when the kill switch is used; `end` is called at once then. */
export function endingOf(
  io: Pick<Io, 'onSignal'>,
  killSwitch: KillSwitch,
  say: (line: string) => void,
  end: () => void,
) {
  const ending = new AbortController();
  const interruption = listen(io, say);
  const interrupt = (): void => ending.abort(interruption.signal.reason);
  interruption.signal.addEventListener('abort', interrupt, { once: true });
  ending.signal.addEventListener('abort', end, { once: true });
  const unwatch = killSwitch.watch((halt) => ending.abort(new Halted(halt)));
  return {
    signal: ending.signal,
    stop() {
      unwatch();
      interruption.stopListening();
      ending.signal.removeEventListener('abort', end);
    },
  };
}

export function openRuns(
  jobs: number | null,
  { threadProgram, runsInPlace: isInPlace }: Pick<Io, 'threadProgram' | 'runsInPlace'>,
  catalogues: Catalogues,
): Runs {
  return threadProgram === undefined || isInPlace === true
    ? runsInPlace(catalogues)
    : runsInThreads(threadProgram, jobs ?? availableParallelism(), {
        config: catalogues.config,
        module: catalogues.module,
      });
}

/** A run, and the same run with the build of `--against`. */
type Compared = RunReport & { readonly before?: RunReport | null };

function executorOf(runs: Runs, against: string | null, signal: AbortSignal): Executor<RunOrder, Compared> {
  const run = (order: RunOrder) => runs.run(order).catch((thrown: unknown) => lostReport(order, thrown));
  return {
    width: runs.width,
    async run(order) {
      const report = await run(order);
      const configuration = report.file.configuration ?? 'own';
      const before = against === null ? null : await run({ ...order, configuration, build: against });
      return signal.aborted ? null : { before, ...report };
    },
  };
}

/**
 * Writes a run down.
 * @param command that has it again by its seed; null: only its file does
 */
function keep(
  { file }: RunReport,
  command: string | null,
  number: number,
  {
    directory,
    catalogues,
    workingDirectory,
    say,
  }: Pick<Shrinking, 'directory' | 'catalogues' | 'workingDirectory' | 'say'>,
): Saved {
  const named = `${file.experiment.replace('/', '-')}-${file.seed}`;
  // Search takes a seed again.
  const name = join('failures', `${command === null ? `${named}-${number}` : named}.json`);
  const flags = replayFlagsOf(catalogues, workingDirectory);
  const replay = command ?? replayOf(shownPath(join(directory.path, name), workingDirectory), flags);
  try {
    directory.write({ name, content: printRunFile(file) });
    return { replay, file: name, flags, replaysFile: command === null };
  } catch (thrown) {
    sayUnwritten(say)(thrown);
    return { replay };
  }
}

const sayUnwritten =
  (say: (line: string) => void) =>
  (thrown: unknown): void => {
    if (!(thrown instanceof Unwritten)) throw thrown;
    say(thrown.message);
  };
