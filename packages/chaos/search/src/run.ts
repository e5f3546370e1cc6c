import { dirname, join } from 'node:path';
import {
  type ChaosTestConfig,
  type ChaosTestResults,
  ChaosTestSuite,
  categoriesOf,
  type Experiment,
  type ExperimentResult,
  exitCodeOf,
  Halted,
  Interrupted,
  Misuse,
  type Obstacle,
  printRunFile,
  type RawFigures,
} from '@qflow/core';
import type { Leftover } from '@qflow/host';
import { compileSparingly, fileLever, stateDirectory } from '@qflow/host';
import { type Reservation, reserve } from '@qflow/kubernetes';
import { consoleReporter, type ReportFile, recordOf, targetTitle } from '@qflow/report';
import type { Catalogues, RunRequest } from '@qflow/runner';
import {
  auditOf,
  checkEnough,
  dealt,
  describeLeftover,
  describeProduction,
  exportTelemetry,
  fileOf,
  fitting,
  guardedTrial,
  leftoversOf,
  maskedOutputs,
  NotAsDescribed,
  nameOf,
  notRunLine,
  plan,
  requestFor,
  runPlace,
  thisProgram,
  undoLeftovers,
  untestedPowerLine,
  writeShard,
} from '@qflow/runner';
import {
  compressingPlace,
  dropData,
  exitCodeUnder,
  failOnFrom,
  keepOf,
  keepRecords,
  newRunId,
  prune,
  type RunDirectory,
  type RunHistory,
  readHistory,
  recordFile,
  runDirectory,
  runsCompared,
  shownPath,
  unwritten,
} from '@qflow/runner/results';
import { maskedError, maskedIo } from '@qflow/runner/secrets';
import type { Io, RunFlags } from '@qflow/runner/terminal';
import { listen, version } from '@qflow/runner/terminal';
import { whyMissing } from '@qflow/systems';
import { sizeOf } from './runs/shrink-run.ts';
import { describePlan, planSearch, type SearchPlan } from './search/plan.ts';
import { search } from './search/search.ts';
import { Session } from './search/session.ts';

/** Runs the experiments and writes what came of them. Resolves with the exit code. @throws Misuse before anything is started */
export async function run(names: readonly string[], flags: RunFlags, io: Io, catalogues: Catalogues): Promise<number> {
  return runResolved(await requestFor(names, flags, io, catalogues), flags, io);
}

/** The same for a request that is already resolved. */
export async function runResolved(asked: RunRequest, flags: RunFlags, io: Io): Promise<number> {
  try {
    return await runRequest(asked, flags, maskedIo(io, asked.mask));
  } catch (thrown) {
    throw maskedError(thrown, asked.mask);
  }
}

async function runRequest(asked: RunRequest, flags: RunFlags, io: Io): Promise<number> {
  for (const warning of asked.warnings) io.error(`${warning}\n`);
  const runId = asked.runId ?? newRunId();
  const directory = runDirectory(asked.out ?? join(asked.results ?? 'results', runId), io.workingDirectory);
  if (asked.production !== undefined) io.out(`${describeProduction(asked.production)}\n`);
  const root = asked.out === undefined ? dirname(directory.path) : directory.path;
  const searching = asked.isRealSearch ? await planSearch(asked, flags, root, io.workingDirectory) : null;
  if (flags.dryRun === true) {
    io.out(searching ? await describePlan(searching) : await plan(await ownPart(asked), flags.details));
    return 0;
  }
  if (flags.details === true) throw new Misuse('--details', '--details belongs to a plan; add --dry-run');
  const keep = flags.keep === undefined ? null : keepOf(flags.keep);
  const failOn = failOnFrom(flags.failOn);
  const { request, remarks, first, obstacles = [] } = await asOwnSystemAllows(asked, searching);
  const { environment, target, seed, mask, shard } = request;

  const lever = fileLever(stateDirectory(io.environment));
  const halt = lever.halted();
  if (halt !== null) {
    io.error(
      `qflow-chaos: halted since ${halt.at}: ${halt.reason}. Nothing was started; "qflow-chaos resume" allows runs again\n`,
    );
    return 4;
  }
  if (directory.isUnfinished && environment.name === 'simulation' && (await leftoversOf(io)).length > 0) {
    throw new Misuse(
      '--out',
      `--out ${asked.out}: holds the undo journals of a killed run; run "qflow-chaos recover" first`,
    );
  }
  if (searching === null && (request.seeds ?? request.searchMs) !== null) {
    const { seeds } = await import('./seeds/seeds.ts');
    return seeds(request, directory, lever, io);
  }
  const experiments = ofShard(request);
  const leftovers = environment.name === 'simulation' ? [] : await leftoversOf(io);
  if (leftovers.length > 0 && flags.recover !== true) {
    throw new Misuse('--recover', refusal(leftovers));
  }
  if (environment.name !== 'simulation') compileSparingly();
  const console = consoleReporter({ write: io.out, columns: io.columns, colors: io.colors });
  const interruption = listen(io, console.note);
  let reservation: Reservation | undefined;
  try {
    if (!(await undoLeftovers(leftovers, false, console.note))) return 5;
    reservation = await reserve(
      target,
      { runId, directory: directory.path, signal: interruption.signal },
      console.note,
    );
    const earlier = readHistory(root, runsCompared);
    directory.create();
    keepRecords(earlier, directory);
    const subject = searching
      ? 'search'
      : `${experiments.length} ${experiments.length === 1 ? 'experiment' : 'experiments'}`;
    const seeds = request.seeds === null ? `seed ${seed}` : `seeds ${request.seeds.first} to ${request.seeds.last}`;
    console.note(
      `Qflow Chaos ${version()}: ${subject} with ${targetTitle(target)} on ${environment.name}, ${seeds}${shard ? `, ${nameOf(shard)}` : ''}`,
    );

    for (const remark of remarks) console.note(remark);
    // The trial would send requests past the guards of production.
    const isTried = first !== undefined && request.production === undefined;
    const found = isTried ? await guardedTrial(request, first, runId, reservation.signal) : undefined;
    if (found !== undefined) {
      console.note(
        `Tried first: ${found.nodes} ${found.nodes === 1 ? 'node serves' : 'nodes serve'} after ${(found.readyAfterMs / 1_000).toFixed(1)} s`,
      );
      if (found.remark !== null) console.note(`Warning: ${found.remark}`);
    }

    for (const { name, configuration } of experiments) {
      if (configuration !== undefined) console.note(`${name}: ${sizeOf(configuration)}`);
    }
    for (const warning of warningsOf(request.settings)) console.note(warning);

    const { registry } = request.catalogues;
    const figures: RawFigures[] = [];
    const options = {
      ...request,
      target: found?.ratePerSecond === undefined ? target : { ...target, ratePerSecond: found.ratePerSecond },
      catalogue: experiments,
      names: experiments.map(({ name }) => name),
      runId,
      version: version(),
      audit: auditOf(request, io.environment),
      lever,
      place: runPlace({ directory, runId, hasProcesses: environment.name !== 'simulation' }),
      reporters: [
        ...(searching ? [] : [console]),
        ...registry.reporters.all,
        dropData(directory.path),
        ...(request.own?.reporters ?? []),
      ],
      metrics: [...registry.metrics.all, ...(request.own?.metrics ?? [])],
      signal: reservation.signal,
    };
    const outputs = maskedOutputs(options, request);
    const place = compressingPlace(outputs.place, directory.path, request.compress === true);
    if (searching !== null) {
      const session = new Session(request, { ...options, ...outputs, place }, directory, io.workingDirectory);
      const code = await search(searching, session, interruption.signal, io);
      return (await reservation.release()) ? code : 5;
    }
    const suite = new ChaosTestSuite({ ...options, ...outputs, place, onRawFigures: (one) => figures.push(one) });
    const result = mask.data(await suite.run());

    for (const detail of detailsOf(result).filter(({ verdict }) => verdict === 'fail' || verdict === 'aborted')) {
      console.note(`${detail.id} ${environment.name === 'simulation' ? 'replay' : 'again'}: ${detail.replay}`);
    }
    const exitCode = writtenDown(result, earlier, request, directory, io);
    writeShard(request, { kind: 'experiments', result, figures }, directory, io);
    await exportTelemetry(result, io.environment, console.note);
    if (keep !== null) prune(readHistory(root), keep);
    const code = exitCode === result.exitCode ? exitCodeUnder(failOn, result, earlier, console.note) : exitCode;
    const kinds = detailsOf(result).flatMap(({ obstacle }) => obstacle ?? []);
    const notRun = notRunLine([...obstacles.map(({ kind }) => kind), ...kinds], asked.experiments.length);
    const untested = untestedPowerLine(request, detailsOf(result));
    if (untested !== null) console.note(untested);
    if (notRun !== null) console.note(notRun);
    return (await reservation.release()) ? code : 5;
  } catch (thrown) {
    const { aborted, reason } = interruption.signal;
    if (aborted && reason instanceof Interrupted) {
      return exitCodeOf({ verdicts: [], hasResidue: false, interruption: reason.signal, strict: false });
    }
    const stop = reservation?.signal.reason ?? thrown;
    if (stop instanceof Halted) {
      io.error(
        `qflow-chaos: ${stop.message}. No fault was injected; "qflow-chaos resume --config FILE" allows runs again\n`,
      );
      return 4;
    }
    if (!(thrown instanceof NotAsDescribed)) throw thrown;
    io.error(`qflow-chaos: no fault was injected, since the system does not serve: ${mask.text(thrown.message)}\n`);
    return 3;
  } finally {
    await reservation?.release();
    interruption.stopListening();
  }
}

function ofShard({ experiments, shard }: RunRequest): readonly Experiment[] {
  checkEnough(experiments.length, 'experiments', shard);
  return dealt(experiments, shard);
}

/** The request with the experiments of its shard alone. */
async function ownPart(asked: RunRequest): Promise<RunRequest> {
  return asked.shard ? { ...asked, experiments: ofShard((await asOwnSystemAllows(asked)).request) } : asked;
}

interface Allowed {
  readonly request: RunRequest;
  readonly remarks: readonly string[];
  /** Why each experiment that was taken from the request cannot be run. */
  readonly obstacles?: readonly Obstacle[];
  /** The first that can be run with a system that others made. */
  readonly first?: Experiment | undefined;
}

/** A system that others made is asked whatever it can be, if nobody has named experiments. @throws Misuse where it cannot be started */
async function asOwnSystemAllows(request: RunRequest, searching: SearchPlan | null = null): Promise<Allowed> {
  const { own, wantsAll, strict, targetName } = request;
  if (own === null) return { request, remarks: [] };
  const missing = own.program === undefined ? null : whyMissing(own.program);
  if (missing !== null) throw new Misuse('--target', `${own.program?.saidIn ?? targetName}: ${missing}`);
  if (searching !== null) return { request, remarks: [], first: searching.first };
  const { experiments, obstacles } = await fitting(request);
  const others = obstacles.length;
  const [first] = experiments;
  if (!wantsAll || strict) return { request, remarks: [], first };
  if (first === undefined)
    throw new Misuse('--target', `no experiment can be run with ${targetName}: ${obstacles[0]?.reason}`);
  const remark = `Of ${experiments.length + others} experiments ${experiments.length} can be run with ${targetName}; --dry-run --details says why the others cannot`;
  return { request: { ...request, experiments }, remarks: others === 0 ? [] : [remark], first, obstacles };
}

/** Writes what was found out. Returns the exit code. */
function writtenDown(
  result: ChaosTestResults,
  earlier: RunHistory,
  request: RunRequest,
  directory: RunDirectory,
  io: Io,
): number {
  try {
    if (request.environment.name === 'simulation') writeRunFiles(detailsOf(result), request, directory);
    const before = earlier.runs.map(({ record }) => record);
    const files = request.formats.flatMap((format) => format.render(result, before));
    directory.write(recordFile(recordOf(result)));
    for (const file of files) directory.write(file);
    io.out(`Results: ${whereOf(directory.path, files, io.workingDirectory)}\n`);
    return result.exitCode;
  } catch (thrown) {
    return unwritten(thrown, result.exitCode, io);
  }
}

const detailsOf = (result: ChaosTestResults): readonly ExperimentResult[] =>
  categoriesOf(result).flatMap(({ details }) => details);

/** All that decides each run, for `qflow-chaos replay`. */
function writeRunFiles(results: readonly ExperimentResult[], request: RunRequest, directory: RunDirectory): void {
  const { experiments, target, targetName, settings, rules, seed } = request;
  const order = { program: thisProgram(), target: targetName, settings, rules, seed };
  for (const detail of results.filter(({ fingerprint }) => fingerprint !== null)) {
    const experiment = experiments.find(({ name }) => name === detail.id)!;
    const content = printRunFile(fileOf(order, experiment, target, detail));
    directory.write({ name: join(detail.id, 'run.json'), content });
  }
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

/** The result first. */
const whereOf = (path: string, files: readonly ReportFile[], workingDirectory: string): string =>
  files
    .map(({ name }) => shownPath(join(path, name), workingDirectory))
    .reverse()
    .join(', ');
