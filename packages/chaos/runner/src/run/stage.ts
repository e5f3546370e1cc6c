import {
  type ChaosTestConfig,
  type Environment,
  type Experiment,
  exitCodeOf,
  Halted,
  Interrupted,
  type LinkTraffic,
  Misuse,
  type Reporter,
  type Reservation,
  type RunPlace,
  type SuiteOptions,
  type Target,
} from '@qflow/core';
import { collectEarly, compileSparingly, isOnEngine, type Leftover } from '@qflow/host';
import { type ConsoleReporter, consoleReporter, regressionsOfTrial, sourceOf, targetTitle } from '@qflow/report';
import { blamedPlace } from '../configuration/blamed-place.ts';
import { openConfiguration } from '../configuration/document.ts';
import { describeLeftover, leftoversOf, undoLeftovers } from '../leftovers/leftovers.ts';
import { platformOf } from '../platforms/built-in.ts';
import { withQuickGuess } from '../request/quick.ts';
import { nameOf } from '../request/shard.ts';
import { compressingPlace } from '../results/compress.ts';
import { dropQflowData } from '../results/drop-data.ts';
import { failsFromUnder } from '../results/fail-on.ts';
import { keepRecords } from '../results/keep.ts';
import { type RunHistory, readHistory, runsCompared } from '../results/read.ts';
import { shownPath } from '../results/run-directory.ts';
import { Pool } from '../reuse/pool.ts';
import { listen } from '../terminal/interruption.ts';
import { shellWord } from '../terminal/shell-word.ts';
import { version } from '../terminal/version.ts';
import { type Admitted, asOwnSystemAllows } from './admission.ts';
import { auditOf } from './audit.ts';
import { describeSize } from './configuration-size.ts';
import { maskedOutputs, maskedPlace, maskLogs } from './masked-outputs.ts';
import { withRevisedRoles } from './revised-roles.ts';
import { runPlace } from './run-place.ts';
import { guardedTrial, NotAsDescribed, type Trial, type TrialOptions } from './trial.ts';
import { TRIAL_LOGS } from './trial-logs.ts';
import { trialProgress } from './trial-progress.ts';

/** A system that is reserved and tried, on a machine without leftovers. */
export interface Stage {
  readonly options: SuiteOptions;
  readonly earlier: RunHistory;
  readonly trial: Trial | undefined;
  /** Absent for quiet work, whose runs must not depend on each other. */
  readonly pool: Pool | undefined;
  /** Real time since the stage was set. */
  spentMs(): number;
  /** Aborted by a signal of the user's. */
  readonly interruption: AbortSignal;
  note(line: string): void;
}

export interface Work {
  /** For the first line, as in `3 experiments`. */
  readonly subject: string;
  readonly experiments: readonly Experiment[];
  /** Chooses the experiments anew, by the bytes that the links carried in the trial. */
  rank?(traffic: readonly LinkTraffic[] | undefined): readonly Experiment[];
  /** The same work for a run whose roles the trial has changed. */
  replan?(run: Admitted): Work;
  /** Follows the requests of the trial. */
  readonly trial?: Pick<TrialOptions, 'watched' | 'inspect' | 'keepsLogs'> & { onEnd(): void };
  /** The work prints its own progress. */
  readonly isQuiet?: true;
  /** It only lists the endpoints of a project's tests, so its nodes and its seed tell the reader nothing. */
  readonly isBrief?: boolean;
  /** Resolves with the exit code. */
  perform(stage: Stage): Promise<number>;
}

type Note = Stage['note'];
type Setting = Pick<Stage, 'pool'> & Pick<ConsoleReporter, 'note' | 'show'>;

/** Sets the stage, performs the work, and releases the system. Resolves with the exit code. @throws Misuse */
export async function onStage(run: Admitted, work: Work): Promise<number> {
  const outcome = await inItsEnvironment(run, work);
  if (typeof outcome === 'number') return outcome;
  const line = `The system does not work in network namespaces, so the run takes --env processes, where its links cannot fail: ${outcome.message}`;
  run.io.out(`${line}\n`);
  const again = { ...run, ...(await asOwnSystemAllows(await withQuickGuess(await run.request.onProcesses!()))) };
  return onStage(again, work.replan?.(again) ?? work);
}

/** Resolves with the exit code, or with the failed trial where another environment is to be tried. */
async function inItsEnvironment(run: Admitted, work: Work): Promise<number | NotAsDescribed> {
  const { request, flags, io, directory } = run;
  const isReal = request.environment.name !== 'simulation';
  const all = isReal ? await leftoversOf(io) : [];
  const leftovers = all.filter((one) => flags.recover === true || !isOnEngine(one));
  if (leftovers.length > 0 && flags.recover !== true) throw new Misuse('--recover', refusal(leftovers));
  if (isReal) compileSparingly();
  // Cases measure no latency, which a collection would disturb.
  if (work.experiments.every(({ cases }) => cases !== undefined)) collectEarly();
  const startMs = performance.now();
  const spentMs = (): number => performance.now() - startMs;
  // The log of a run in production is a record of each fault.
  const lines = flags.verbose || (request.production !== undefined && io.columns() === undefined) ? 'all' : 'verdicts';
  const isBrief = isOfEndpointsAlone(run, work);
  const console = consoleReporter({
    write: io.out,
    columns: io.columns,
    colors: io.colors,
    lines,
    isBrief,
    failsFrom: failsFromUnder(run.failOn),
    // The reader of a log, as from CI, lacks the results.
    repeatOf: (id, words) =>
      `qflow-chaos again ${id}${flags.out ? ` --in ${shellWord(flags.out)}` : ''}${io.columns() === undefined && words ? ` -- ${words}` : ''}`,
  });
  const pool = work.isQuiet ? undefined : new Pool(request, directory, (folder) => maskLogs(folder, request.mask));
  const { note } = console;
  const interruption = listen(io, note);
  let reservation: Reservation | undefined;
  let earlier: RunHistory = { runs: [], strange: [] };
  try {
    if (!(await undoLeftovers(leftovers, false, note))) return 5;
    for (const { where } of all.filter((one) => !leftovers.includes(one)))
      note(`Warning: ${where} may have left containers; run "qflow-chaos recover" while their engine is up`);
    reservation = await reserve(run, interruption.signal, note);
    earlier = readHistory(run.root, runsCompared);
    directory.create();
    keepRecords(earlier, directory);
    for (const line of [...(isBrief ? [] : [headingOf(run, work)]), ...run.remarks]) note(line);
    const {
      run: final,
      work: planned,
      found,
    } = await triedAndRevised(run, work, reservation.signal, { ...console, pool });
    const target = { ...final.request.target, ...found?.terms };
    const ranked = rankedBy(found, planned, note);
    for (const line of [...sizesOf(ranked), ...warningsOf(request.settings)]) note(line);
    const chosen = planned.rank ? { ...final, request: { ...final.request, experiments: ranked.experiments } } : final;
    const options = optionsOf(chosen, ranked, target, work.isQuiet ? [] : [console], reservation.signal);
    const code = await planned.perform({
      options,
      earlier,
      interruption: interruption.signal,
      note,
      trial: found,
      pool,
      spentMs,
    });
    return (await reservation.release()) ? code : 5;
  } catch (thrown) {
    const mayMove = request.onProcesses !== undefined && !interruption.signal.aborted;
    if (thrown instanceof NotAsDescribed && mayMove && !thrown.isOfRequests) return thrown;
    return exitCodeAfter(thrown, interruption.signal, reservation, run, earlier);
  } finally {
    await pool?.close();
    await reservation?.release();
    interruption.stopListening();
  }
}

/** The users of tests and traffic think in endpoints, so the console names no experiments and no nodes. */
export const isOfEndpointsAlone = (
  { flags }: Admitted,
  { experiments, isBrief }: Pick<Work, 'experiments' | 'isBrief'>,
): boolean =>
  !flags.verbose && (isBrief || (experiments.length > 0 && experiments.every(({ cases }) => cases?.rewinds)));

const reserve = async (
  { request: { target }, runId, directory }: Admitted,
  signal: AbortSignal,
  note: Note,
): Promise<Reservation> =>
  platformOf(target.environment)?.reserve?.(target, { runId, directory: directory.path, signal }, note) ?? {
    signal,
    release: async () => true,
  };

function headingOf(
  { request: { target, environment, seed, seeds, shard, source } }: Admitted,
  { subject }: Work,
): string {
  const title = targetTitle(target, sourceOf({ target, source }));
  const chance = seeds === null ? `seed ${seed}` : `seeds ${seeds.first} to ${seeds.last}`;
  return `Qflow Chaos ${version()}: ${subject} with ${title} on ${environment.name}, ${chance}${shard ? `, ${nameOf(shard)}` : ''}`;
}

/** A revised system is tried again, since a trial teaches a description how its operations behave. */
async function triedAndRevised(run: Admitted, work: Work, signal: AbortSignal, setting: Setting) {
  const { note } = setting;
  const found = await tried(run, work, signal, setting);
  const revised = found && work.replan && (await withRevisedRoles(run, found.connections, note));
  if (!revised) return { run, work, found };
  // That deployment has the former roles.
  await setting.pool?.drain();
  const replanned = work.replan!(revised);
  if (replanned.subject !== work.subject) note(`With these roles: ${replanned.subject}`);
  return { run: revised, work: replanned, found: await tried(revised, replanned, signal, setting) };
}

/** Undefined where no trial takes place. @throws NotAsDescribed */
async function tried(run: Admitted, work: Work, signal: AbortSignal, setting: Setting): Promise<Trial | undefined> {
  const { request, first, runId, directory } = run;
  // The trial would send requests past the guards of production.
  if (first === undefined || request.production !== undefined) return undefined;
  const { pool, note } = setting;
  const { onStep, end } = trialProgress(setting, run, work.isBrief ? 'Running the tests, and planning' : undefined);
  const options = {
    pool,
    planned: work.isQuiet ? [] : work.experiments,
    onStep,
    runId,
    signal,
    ranked: (work.rank && request.quickCandidates) ?? [],
    logsFolder: () => directory.experiment(TRIAL_LOGS),
    watched: work.trial?.watched,
    inspect: work.trial?.inspect,
    keepsLogs: work.trial?.keepsLogs,
  };
  const found = await guardedTrial(request, first, options).finally(end).finally(work.trial?.onEnd);
  if (found === undefined) return undefined;
  const { nodes, readyAfterMs, remark } = found;
  const serving = `${nodes} ${nodes === 1 ? 'node serves' : 'nodes serve'}`;
  if (!isOfEndpointsAlone(run, work)) note(`Tried first: ${serving} after ${(readyAfterMs / 1_000).toFixed(1)} s`);
  if (remark !== null) note(`Warning: ${remark}`);
  return found;
}

function rankedBy(trial: Trial | undefined, work: Work, note: Note): Work {
  if (work.rank === undefined) return work;
  const traffic = trial?.traffic;
  const experiments = work.rank(traffic);
  const how = traffic === undefined ? 'a guess, since the trial could not count its traffic' : "by the trial's traffic";
  note(`Quick set, ${how}: ${experiments.map(({ name }) => name).join(', ')}`);
  return { ...work, experiments };
}

const sizesOf = ({ experiments }: Work): readonly string[] =>
  experiments.flatMap(({ name, configuration }) => (configuration ? `${name}: ${describeSize(configuration)}` : []));

function optionsOf(
  run: Admitted,
  { experiments }: Work,
  target: Target,
  printers: readonly Reporter[],
  signal: AbortSignal,
): SuiteOptions {
  const { request, runId, directory, killSwitch, io } = run;
  const { catalogues, environment, own } = request;
  const { reporters, metrics } = catalogues.registry;
  const options = {
    ...request,
    target,
    catalogue: experiments,
    names: experiments.map(({ name }) => name),
    runId,
    version: version(),
    audit: auditOf(request, io.environment),
    killSwitch,
    place: placeFor(environment, run),
    reporters: [
      ...printers,
      ...reporters.all,
      ...(request.keepsData ? [] : [dropQflowData(directory.path)]),
      ...(own?.reporters ?? []),
    ],
    metrics: [...metrics.all, ...(own?.metrics ?? [])],
    signal,
  };
  return { ...options, ...maskedOutputs(options, request.mask) };
}

export function placeFor({ name }: Environment, { request, runId, directory }: Admitted): RunPlace {
  const { mask, own, compress = false } = request;
  const plain = runPlace({ directory, runId, hasProcesses: name !== 'simulation', maskLog: mask.log });
  return compressingPlace(maskedPlace(plain, mask, own !== null), directory.path, compress);
}

/** Throws the error on, unless it is an interruption, a halt or a failed trial. */
function exitCodeAfter(
  thrown: unknown,
  { aborted, reason }: AbortSignal,
  reservation: Reservation | undefined,
  run: Admitted,
  earlier: RunHistory,
): number {
  const { io } = run;
  if (aborted && reason instanceof Interrupted) {
    return exitCodeOf({ verdicts: [], interruption: reason.signal });
  }
  const stop = reservation?.signal.reason ?? thrown;
  if (stop instanceof Halted) {
    io.error(
      `qflow-chaos: ${stop.message}. No fault was injected; "qflow-chaos resume --config FILE" allows runs again\n`,
    );
    return 4;
  }
  if (!(thrown instanceof NotAsDescribed)) throw thrown;
  return afterFailedTrial(thrown, run, earlier);
}

function afterFailedTrial(
  failure: NotAsDescribed,
  { io, request, flags, failOn }: Admitted,
  { runs }: RunHistory,
): number {
  const { mask, environment, target, settings, experiments, quickCandidates = experiments } = request;
  const { message, logs, isHostStarved, blame } = failure;
  const file = flags.target === undefined ? flags.config : undefined;
  const place = blame && file && blamedPlace(openConfiguration(file, io.workingDirectory), blame);
  const lines = [
    `qflow-chaos: no fault was injected, since the system does not serve: ${place ? `${place}: ` : ''}${message}`,
    ...(logs?.quoted ?? []).map((line) => `  log: ${line}`),
    ...(logs === undefined ? [] : [`Logs: ${shownPath(logs.folder, io.workingDirectory)}`]),
  ];
  io.error(`${mask.text(lines.join('\n'))}\n`);
  if (failOn !== 'regression' || isHostStarved) return 3;

  const source = sourceOf(request);
  const found = regressionsOfTrial(
    runs.map(({ record }) => record),
    { environment: environment.name, target, settings: { ...settings }, ...source },
    quickCandidates.map(({ name }) => name),
  );
  for (const { experiment, why } of found) io.out(`Regression: ${experiment} ${why}\n`);
  return found.length > 0 ? 1 : 3;
}

/** What is switched off that would protect the target. */
function warningsOf({ safetyChecks, autoRecovery }: ChaosTestConfig): readonly string[] {
  return [
    ...(safetyChecks
      ? []
      : [
          'Warning: safetyChecks is off: no stop condition ends a run that goes wrong. Blast radius and undo journal stay on.',
        ]),
    ...(autoRecovery
      ? []
      : [
          'Warning: autoRecovery is off: faults stay until the cluster is ended, or restored. Undo journal and watchdog stay on.',
        ]),
  ];
}

/** One line with the remedy; the first leftover stands for all. */
function refusal(leftovers: readonly Leftover[]): string {
  const more = leftovers.length > 1 ? `, and ${leftovers.length - 1} more` : '';
  return `an earlier run left something on this machine: ${describeLeftover(leftovers[0]!)}${more}. Run "qflow-chaos recover" first, or add --recover`;
}
