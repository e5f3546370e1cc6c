import { join } from 'node:path';
import {
  type CaseRun,
  type ChaosTestResults,
  ChaosTestSuite,
  type EarlierRun,
  type Experiment,
  type ExperimentResult,
  namesBehind,
  printRunFile,
  type RawFigures,
  reactionMs,
} from '@qflow/core';
import { detailsOf, duration, type ReportFile, recordOf } from '@qflow/report';
import { applicationOf } from '@qflow/systems';
import { noteOnUpgrade } from '../baseline/migrate.ts';
import { updateBaseline } from '../baseline/update.ts';
import { thisProgram } from '../request/build.ts';
import { checkJobs } from '../request/jobs.ts';
import { fileOf } from '../request/one-run.ts';
import { isRankedByTraffic, quickSetAfterTrial } from '../request/quick.ts';
import type { RunRequest } from '../request/request.ts';
import { checkEnough, dealt } from '../request/shard.ts';
import { exitCodeUnder } from '../results/fail-on.ts';
import { recordFile } from '../results/keep.ts';
import { prune } from '../results/prune.ts';
import { type RunHistory, readHistory } from '../results/read.ts';
import { type RunDirectory, shownPath } from '../results/run-directory.ts';
import { unwritten } from '../results/unwritten.ts';
import { writeShard } from '../shards/write.ts';
import { exportTelemetry } from '../telemetry/export.ts';
import { type Admitted, asOwnSystemAllows, ifAdmitted } from './admission.ts';
import { budgetOf, forecastMs, QUICK_CASES_MS } from './forecast.ts';
import type { Mode } from './mode.ts';
import { notRunLine } from './not-run.ts';
import { plan } from './plan.ts';
import { sparedServicesLine } from './spared-services.ts';
import { isOfEndpointsAlone, onStage, placeFor, type Stage, type Work } from './stage.ts';
import { untestedPowerLine } from './untested-power.ts';

const overloadWords = {
  unserved: 'was not served before any fault',
  queueing: 'built up a queue before any fault',
  backlog: 'left a backlog of writes',
};

/** Prints the plan of `runExperiments`, and starts nothing. */
export const dryRun: Mode = async ({ request, flags, io }) => {
  io.out(await plan(await ownPart(request), flags.details));
  return 0;
};

/** Runs each experiment once, and writes the results. */
export const runExperiments: Mode = (invocation) => ifAdmitted(invocation, (run) => onStage(run, workOf(run)));

function workOf(run: Admitted): Work {
  checkJobs(run.request);
  const experiments = ofShard(run.request);
  return {
    subject: `${experiments.length} ${experiments.length === 1 ? 'experiment' : 'experiments'}`,
    experiments,
    ...(isRankedByTraffic(run.request) && { rank: (traffic) => quickSetAfterTrial(run.request, traffic) }),
    replan: workOf,
    perform: (stage) => runSuite(run, stage),
  };
}

async function runSuite(run: Admitted, { options, earlier, note, trial, pool, spentMs }: Stage): Promise<number> {
  const { request, directory, root, keep, failOn, obstacles = [], io } = run;
  const { environment, mask, budgetMs, jobs } = request;
  const { admits, casesMs, leftOut } = budgetOf(() => (budgetMs ?? Infinity) - spentMs(), request, trial);
  // Nobody knows how long the command of the traffic takes.
  const isForeseen = !options.catalogue.some(({ cases }) => cases?.rewinds);
  if (run.flags.quick && isForeseen && budgetMs === null && environment.name !== 'simulation') {
    const aboutMs = Math.ceil(forecastMs(options.catalogue, request, trial) / 5_000) * 5_000;
    const bound = `; races and calls begin cases for up to ${duration(QUICK_CASES_MS)} each`;
    note(
      `Expected: about ${duration(aboutMs)} from here, if all pass${options.catalogue.some(({ cases }) => cases) ? bound : ''}`,
    );
  }
  const figures: RawFigures[] = [];
  const simulation = request.simulationFallback;
  const suite = new ChaosTestSuite({
    ...options,
    catalogue: inOneRun(options.catalogue, casesMs, budgetMs === null ? undefined : earlier),
    // The jobs of tests are the workers of one experiment.
    lanes: applicationOf(request.target)?.application.hosting.tests ? 1 : (jobs ?? 1),
    deployments: pool,
    whenStarved: { simulation: simulation && { environment: simulation, place: placeFor(simulation, run) } },
    spentMs: spentMs(),
    ...(budgetMs !== null && { admits }),
    onRawFigures: (one) => figures.push(one),
    onFailoverMeasured: (failoverMs) =>
      note(
        failoverMs === undefined
          ? 'Warning: no failover could be measured, so only promises.failover can fit the faults to this system'
          : `A failover took ${duration(failoverMs)}, so faults that should provoke a reaction last at least ${duration(reactionMs({ ...request.target, measuredFailoverMs: failoverMs }))}`,
      ),
    onLoadLowered: ({ id, cause, ratePerSecond, loweredTo }) =>
      note(
        `Warning: ${id} ${overloadWords[cause]} at ${ratePerSecond} requests a second, so the load drops to ${loweredTo}${request.own === null ? '' : '; "rate" overrides that'}`,
      ),
  });
  const result = mask.data(await suite.run());
  const leftovers = (await pool?.close()) ?? [];
  for (const { what, remedy } of leftovers) note(`Left behind: ${what} (${remedy})`);

  for (const detail of detailsOf(result).filter(({ verdict }) => verdict === 'fail' || verdict === 'aborted')) {
    // Each finding of a case has its own command.
    if (detail.cases !== undefined) continue;
    note(`${detail.id} ${environment.name === 'simulation' ? 'replay' : 'again'}: ${detail.replay}`);
  }
  const isBrief = isOfEndpointsAlone(run, { experiments: options.catalogue });
  const exitCode = writtenDown(result, earlier, run, isBrief);
  io.onResult?.(directory.path);
  writeShard(request, { kind: 'experiments', result, figures }, directory, io);
  await exportTelemetry(result, io.environment, note);
  if (keep !== null) prune(readHistory(root), keep);
  const code = exitCode === result.exitCode ? exitCodeUnder(failOn, result, earlier, note) : exitCode;
  const upgrade = noteOnUpgrade(request.baseline, result);
  if (upgrade !== undefined) note(upgrade);
  const kinds = detailsOf(result).flatMap(({ obstacle }) => obstacle ?? []);
  const notRun = notRunLine(
    [...obstacles.map(({ kind }) => kind), ...kinds],
    request.experiments.length + obstacles.length,
  );
  const untested = untestedPowerLine(request, detailsOf(result));
  const spared = isBrief ? null : sparedServicesLine(result);
  if (untested !== null) note(untested);
  if (spared !== null) note(spared);
  if (notRun !== null) note(notRun);
  if (leftOut.length > 0) note(`Left out for lack of time: ${leftOut.join(', ')}`);
  return leftovers.length > 0 ? Math.max(code, 5) : code;
}

/** Lets the experiments with cases share their time, and their observations. @param history of a run that goes on from earlier ones */
function inOneRun(
  all: readonly Experiment[],
  casesMs: ReturnType<typeof budgetOf>['casesMs'],
  history: RunHistory | undefined,
): readonly Experiment[] {
  const shared = {};
  return all.map((one, place) => {
    const { cases } = one;
    if (cases === undefined) return one;
    const earlier = history && earlierRunsOf(one.name, history);
    const run = (given: CaseRun) =>
      cases.run({ ...given, shared, earlier, withinMs: casesMs(one, all.slice(place + 1)) });
    return { ...one, cases: { ...cases, run } };
  });
}

/** All shards and jobs of an experiment count, since the next run may divide its endpoints in another way. */
function earlierRunsOf(name: string, { runs }: RunHistory): readonly EarlierRun[] {
  const isSame = ({ id }: { readonly id: string }): boolean => namesBehind(id).join() === namesBehind(name).join();
  return runs.map(({ record: { startedAt, experiments } }) => ({
    startedAt,
    paths: experiments.filter(isSame).flatMap(({ paths = [] }) => paths),
  }));
}

function ofShard({ experiments, shard }: RunRequest): readonly Experiment[] {
  checkEnough(experiments.length, 'experiments', shard);
  return dealt(experiments, shard);
}

/** The request with the experiments of its shard alone. */
export async function ownPart(asked: RunRequest): Promise<RunRequest> {
  return asked.shard ? { ...asked, experiments: ofShard((await asOwnSystemAllows(asked)).request) } : asked;
}

/** Writes what was found out. Returns the exit code. */
function writtenDown(
  result: ChaosTestResults,
  earlier: RunHistory,
  { request, directory, io }: Admitted,
  isBrief: boolean,
): number {
  try {
    if (request.environment.name === 'simulation') writeRunFiles(detailsOf(result), request, directory);
    const before = earlier.runs.map(({ record }) => record);
    const files = request.formats.flatMap((format) => format.render(result, before));
    directory.write(recordFile(recordOf(result)));
    for (const file of files) directory.write(file);
    const pages = isBrief ? files.filter(({ name }) => name.endsWith('.html')) : [];
    const where = whereOf(directory.path, pages.length > 0 ? pages : files, io.workingDirectory);
    io.out(`${pages.length > 0 ? 'Report' : 'Results'}: ${where}\n`);
    if (request.baseline?.isUpdated) io.out(`${updateBaseline(request.baseline.file, result, io.workingDirectory)}\n`);
    return result.exitCode;
  } catch (thrown) {
    return unwritten(thrown, result.exitCode, io);
  }
}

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

/** The result first. */
const whereOf = (path: string, files: readonly ReportFile[], workingDirectory: string): string =>
  files
    .map(({ name }) => shownPath(join(path, name), workingDirectory))
    .reverse()
    .join(', ');
