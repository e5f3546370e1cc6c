import { availableParallelism } from 'node:os';
import { type CaseRun, caseEvents, counted, hasVerdict, type Sandbox } from '@qflow/core';
import type { Application } from '@qflow/systems';
import { listUnknownWebhooks } from '../../engine/entries/webhooks.ts';
import { changesSinceVersion, versionOfCode } from '../../instruments/changes/changes.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { asAdvice, unlessInternal } from '../../instruments/harness/internal-error.ts';
import { Since } from '../../instruments/harness/since.ts';
import { testsOf } from '../../instruments/settings.ts';
import { MOST_CROSS_TEST_PAIRS } from '../../plan/cross-test-pairs.ts';
import { affectedAmong, Filter } from '../../plan/filter.ts';
import type { Preview } from '../../plan/forecast.ts';
import { countCrossTestPairs } from '../../plan/jobs.ts';
import { NO_CASE, previewOf } from '../../plan/preview.ts';
import { isTimed, type Selection } from '../../plan/selection.ts';
import { FAILED_TESTS_EVENT } from '../checks.ts';
import { describeObserved } from '../wording.ts';
import { Pool, workersOfMachine } from './execute/pool.ts';
import { Rounds } from './execute/rounds.ts';
import { TestWork } from './execute/test-work.ts';
import { namesFunction } from './named-functions.ts';
import { hasSucceeded } from './observation.ts';
import { type ObservedTests, observeTests, someOf, warningsOfSetUp } from './observe/tests.ts';
import { TestRequests } from './plan/test-requests.ts';
import { confine, hasLeftSandbox } from './worker/confinement.ts';
import { describeNoSandbox, explainInTests, reasonAfterMiss, WITHOUT_STORE } from './worker/wording.ts';
import type { Worker } from './worker/worker.ts';

// All of `qflow-chaos test`. The application runs inside its own tests, where an adapter can pause it.
//
// 1. `observe/` runs the user's command once. It notes that `test_spend` sends `POST /spend`, with its status and its statements.
// 2. `plan/` chooses the requests that are worth a replay, and makes paths of their effects.
// 3. `execute/` runs only the tests of those requests again, on several workers.
// 4. `worker/` pauses `test_spend` just before its request. The paused process then serves every case of that request, and the stores are
//    rewound between them.

interface Stages {
  readonly observed: ObservedTests;
  readonly work: TestWork;
  readonly rounds: Rounds;
}

interface Start {
  readonly startedAtMs: number;
  /** The folder of the logs, as a user finds it. */
  readonly logs: string;
}

/** Tests each path that the project's own tests take. */
export function testInTests(run: CaseRun, application: Application, selection: Selection): Promise<void> {
  return Pool.use(run, application, async (pool, first) => {
    const startedAtMs = Date.now();
    const isOneCase = typeof run.selection === 'object';
    const logs = `the results, in ${selection.suites.join('+')}/tests/deployment/logs`;
    let only = selection.tests ?? [];
    if (isOneCase && only.length > 0 && (await testInOneProcess(pool, first, selection, { startedAtMs, logs }))) return;
    for (let runs = 1; ; runs++) {
      // One case may need more than its own test: first its file, and then all.
      const mayWiden = isOneCase && only.length > 0;
      const narrowed = { ...selection, tests: only };
      const stages = await observe(pool, first, narrowed, { startedAtMs, runs, logs })
        .then((seen) => plan(pool, first, narrowed, seen))
        .catch((thrown) => (mayWiden && !run.signal.aborted ? unlessInternal(thrown) : Promise.reject(thrown)));
      if (stages !== undefined) {
        const { whyFailed } = stages.observed;
        if (whyFailed !== undefined) run.tell?.(`Warning: ${whyFailed}. The cases use the tests that passed.`);
        await execute(pool, stages);
        if (!mayWiden || hasReachedCase(stages)) return conclude(first.instruments, stages, narrowed);
      }
      const files = [...new Set([...(stages?.observed.tests.values() ?? [])].map(({ file }) => file))];
      only = runs === 1 ? files : [];
      run.tell?.('These tests do not lead to the case, so the tool looks for it with more tests.');
    }
  }).catch(asAdvice);
}

/**
 * The quick way to one case: its tests are observed in the sandbox, and the same process then runs them again, with the pause.
 * False: the usual way has to decide. A test that runs twice may meet its own rows, so a pass does not count here.
 */
async function testInOneProcess(pool: Pool, first: Worker, selection: Selection, start: Start): Promise<boolean> {
  const { application, run } = first.instruments;
  const { hosting, requests } = application;
  if (!hosting.refusesOutside || requests.outside !== undefined || !first.server.isAlone) return false;
  const sandbox = await run.cluster.openSandbox!({ directory: hosting.directory, sockets: [] });
  if ('why' in sandbox) return false;
  const seen = await observe(pool, first, selection, { ...start, runs: 1, sandbox }).catch((thrown) =>
    run.signal.aborted ? Promise.reject(thrown) : unlessInternal(thrown),
  );
  if (seen === undefined || seen.observed.whyFailed !== undefined) return false;
  if (await hasLeftSandbox(first.instruments, seen.observed.outreach)) return false;
  const stages = await plan(pool, first, selection, seen);
  const isRerun = first.process?.run.isWaiting === true;
  await execute(pool, stages);
  const { ledger, coverage } = stages.work.schedule;
  const isSure =
    !isRerun ||
    !ledger.hasRunCase ||
    coverage.hasDefect ||
    coverage.results.some(({ outcome }) => outcome === 'failed');
  if (!isSure || !hasReachedCase(stages)) return false;
  conclude(first.instruments, stages, selection);
  return true;
}

/** Where its path replays and lacks the case, a fix has changed the calls. More tests would not bring it back. */
function hasReachedCase({ observed, work }: Stages): boolean {
  const { ledger, coverage } = work.schedule;
  // A wider run would start without the internal error of this one.
  return (
    ledger.hasRunCase || coverage.hasDefect || (observed.whyFailed === undefined && coverage.results.some(hasVerdict))
  );
}

/** Observes the tests and makes the plan, as lines for `--try`. No case runs. @param logs the folder that will keep them */
export function previewTests(
  run: CaseRun,
  application: Application,
  selection: Selection,
  logs: string,
): Promise<Preview> {
  return Pool.use(run, application, async (pool, first) => {
    const seen = await observe(pool, first, selection, { startedAtMs: Date.now(), runs: 1, logs });
    const { observed, work, rounds } = await plan(pool, first, selection, seen);
    await rounds.run(work, false);
    const { failed, withoutRequest } = observed.result;
    const { lines } = previewOf(work.planned.observed, work.planned.plan, {
      source: 'tests',
      cores: Math.min(pool.size, availableParallelism()),
      forecastOf: (job) => work.forecastOf(job),
      whyUntested: (untestedReason) => explainInTests(untestedReason).why,
      remarks: [
        ...failed.map((test) => `Failed: ${test}`),
        ...(withoutRequest ? [leftOutFor(withoutRequest)].map(({ what, why }) => `Left out: ${what}: ${why}`) : []),
      ],
    });
    const hasPath = work.planned.observed.paths.all.length > 0 || selection.changes !== undefined;
    return { lines, problem: observed.whyFailed ?? (hasPath ? undefined : NO_CASE) };
  }).catch(asAdvice);
}

/** Runs the tests without a pause. */
async function observe(
  pool: Pool,
  first: Worker,
  selection: Selection,
  { startedAtMs, runs, logs, sandbox }: Start & { readonly runs: number; readonly sandbox?: Sandbox },
) {
  const { instruments } = first;
  const { application } = instruments;
  const { tests = [], runsAllTests } = selection;
  const given = { only: runsAllTests ? [] : tests, startedAtMs };
  const code = versionOfCode(application.hosting.directory);
  const since = selection.changes ? new Since(instruments, selection.changes) : await sinceLastRun(instruments, code);
  const options = {
    since,
    logs,
    runs,
    sandbox,
    counting: runsAllTests && tests.length > 0 ? tests : undefined,
    guesses: selection.suites.includes('races'),
  };
  const beganMs = instruments.recorder.nowMs;
  const observed = await pool.whileBusy(first, () => observeTests(first, given, options));
  return { observed, given, code, since, tookMs: instruments.recorder.nowMs - beganMs };
}

/** Tells the outcome of the observation, and chooses the requests to replay. */
async function plan(
  pool: Pool,
  { instruments }: Worker,
  selection: Selection,
  { observed, given, code, since, tookMs }: Awaited<ReturnType<typeof observe>>,
): Promise<Stages> {
  const { run, application } = instruments;
  const { result, outreach, names, observations } = observed;
  const tests = counted(result.passed + result.failed.length, 'test');
  const writing = observations.filter(({ isRead, statements }) => !isRead && statements.summary !== '');
  const endpoints = new Set(writing.map(({ endpoint }) => endpoint));
  run.tell?.(describeObserved(tests, tookMs, endpoints.size));
  for (const warning of warningsOfSetUp(observed)) run.tell?.(warning);

  const confinement = await confine(instruments, outreach);
  if (confinement.whyNoSandbox !== undefined) run.tell?.(describeNoSandbox(confinement.whyNoSandbox));
  pool.ofWorker = { sandbox: confinement.sandbox };
  const rounds = new Rounds(pool, observed, given, confinement, (line) => run.tell?.(line));
  pool.size = selection.jobs ?? workersOfMachine(observed.peakBytes);
  const whyOnlyOne = application.hosting.deployments!.whyNotTwo('processes', confinement.sandbox !== undefined);
  if (whyOnlyOne !== null) rounds.useOneWorker(whyOnlyOne);
  if (application.requests.outside?.some(({ records }) => records)) rounds.useOneWorker('"outside" has one recording');

  const filter = new Filter(selection, run.selection, since && selection.changes && affectedIn(observed, since));
  const isPartial = isTimed(selection) || Boolean(selection.tests?.length) || filter.only !== undefined;
  const requests = new TestRequests(observations, {
    filter,
    names,
    isPartial,
    skip: testsOf(application).skip,
    hasRaces: selection.suites.includes('races'),
    baseline: run.baseline,
  });
  const made = new Set(observations.map(({ endpoint, statements }) => `${endpoint} ${statements.digest}`));
  const work = new TestWork(instruments, requests, filter, selection, {
    code: await code,
    makes: (endpoint, statements) => made.has(`${endpoint} ${statements}`),
    runsChange: (endpoint) => since?.runsChange(endpoint) === true,
  });
  return { observed, work, rounds };
}

/** Follows the changes since the last run that has tested other code. */
async function sinceLastRun(instruments: Instruments, code: Promise<string | undefined>): Promise<Since | undefined> {
  const { run, application } = instruments;
  const paths = run.earlier?.flatMap((one) => one.paths) ?? [];
  const present = paths.length > 0 ? await code : undefined;
  const last = present && paths.findLast((path) => path.code !== present)?.code;
  const changes = last ? await changesSinceVersion(last, application.hosting.directory) : undefined;
  return changes && new Since(instruments, changes, false);
}

function affectedIn({ observations, whyFailed }: ObservedTests, since: Since): ReadonlySet<string> {
  const mayWrite = observations.filter(({ isRead, statements }) => !isRead || statements.summary !== '');
  const writes = mayWrite.filter((one) => hasSucceeded(one) && one.statements.summary !== '');
  since.conclude([...new Set(writes.map(({ endpoint }) => endpoint))]);
  const affected = affectedAmong(
    mayWrite.map(({ endpoint, reads }) => ({ endpoint, uses: reads })),
    since.selects,
  );
  since.report([...affected], whyFailed === undefined);
  return affected;
}

async function execute(pool: Pool, { work, rounds }: Stages): Promise<void> {
  const dueStops = () => work.pausePlans().flatMap(({ stops }) => stops);
  pool.prepare(new Set(dueStops().map(({ endpoint }) => endpoint)).size);
  for (const _ of work.schedule.passes()) {
    work.beginReplays();
    // Only all replays together tell which request is the best of its path, and which partners it has. The best cases need neither.
    if (!work.schedule.pass.hasOnlyBest && dueStops().length > 1) await rounds.run(work, false);
    work.beginCases();
    await rounds.run(work, true);
  }
}

const leftOutFor = (tests: readonly string[]) => ({
  what: `the writes of ${counted(tests.length, 'test')} without an entry (${someOf(tests)})`,
  why: 'only requests, tasks and named or guessed functions get cases; --entry names one',
});

/** A misspelt name would leave its function untested without a word. */
function listUnknownEntries({ application, run, log }: Instruments, endpoints: readonly string[]): void {
  for (const pattern of testsOf(application).entries) {
    if (endpoints.some((name) => namesFunction(pattern, name))) continue;
    const what = `the entry "${pattern}"`;
    const why = 'no code of the tests calls a function of that name itself';
    log.leaveOut(what, why);
    run.tell?.(`Warning: ${what} is not tested, since ${why}.`);
  }
}

function listCrossTestPairs({ log }: Instruments, { planned, schedule }: TestWork): void {
  const { all, apart, untried } = countCrossTestPairs(planned.plan, schedule.borrowings);
  const pairs = 'of requests from different tests';
  if (untried > 0)
    log.leaveOut(
      `${untried} of ${counted(all, 'pair')} ${pairs}`,
      `each path races at most ${MOST_CROSS_TEST_PAIRS.raced} entries of other tests, and not every call can be made in another test`,
    );
  if (apart > 0)
    log.leaveOut(
      `${counted(apart, 'pair')} ${pairs}`,
      'the two use the same table but no common row, so they were not raced',
    );
}

/** A guess comes and goes with the tests, so a baseline file cannot insist on one. */
const wasGuessed = ({ application }: Instruments, endpoint: string): boolean =>
  endpoint.startsWith('function ') && !testsOf(application).entries.some((one) => namesFunction(one, endpoint));

/** Records all that the cases have not reached. @throws Error where no request has called a store */
function conclude(instruments: Instruments, { observed, work }: Stages, selection: Selection): void {
  const { log, run } = instruments;
  const { schedule, planned } = work;
  const { coverage } = schedule;
  const { result, whyFailed, observations, names } = observed;
  const { rows } = planned.plan;
  const hasCalls = observations.some(
    ({ statements }) => statements.summary !== '' || statements.all.some(({ touches }) => touches.length > 0),
  );
  const changesNothing = rows.some(
    ({ untestedReason }) => untestedReason?.cause === 'no-change' || untestedReason?.cause === 'never-succeeded',
  );
  if (!hasCalls && whyFailed === undefined && changesNothing && planned.observed.paths.all.length === 0)
    throw new Error(WITHOUT_STORE);

  schedule.list(rows);
  schedule.conclude(planned.plan, work.unexplored);
  for (const title of coverage.open) {
    const { path } = rows.find((row) => row.title === title) ?? {};
    if (typeof run.selection !== 'object') coverage.end(title, work.whyLost(path?.writes ?? []) ?? reasonAfterMiss());
  }
  for (const name of planned.observed.queries) log.leaveOut(name, 'it only queries, so it counts as a read');
  for (const effect of planned.observed.habits)
    log.leaveOut(`the writes that several reads make (${effect})`, 'only the first endpoints with them are tested');
  if (selection.suites.includes('races') && typeof run.selection !== 'object') listCrossTestPairs(instruments, work);
  if (result.withoutRequest !== undefined) {
    const { what, why } = leftOutFor(result.withoutRequest);
    log.leaveOut(what, why);
  }
  if (whyFailed !== undefined) {
    log.record(FAILED_TESTS_EVENT, { why: whyFailed });
    log.record(caseEvents.partial, { what: 'the requests of failed tests' });
  }
  if (!selection.tests?.length && typeof run.selection !== 'object') {
    listUnknownWebhooks(instruments, names);
    listUnknownEntries(instruments, names);
  }
  for (const gone of (selection.patterns === undefined && planned.observed.known?.gone(whyFailed === undefined)) || [])
    if (!work.isSkipped(gone.name) && !wasGuessed(instruments, gone.name)) log.record(caseEvents.endpoint, gone);
  schedule.ledger.verifySelection(run.selection);
}
