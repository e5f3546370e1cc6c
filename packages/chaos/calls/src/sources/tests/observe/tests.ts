import { caseEvents, groupsOf, type ProgramExit, type Sandbox, type TestsResult } from '@qflow/core';
import { partition } from 'es-toolkit';
import type { Since } from '../../../instruments/harness/since.ts';
import { trafficOf } from '../../../instruments/state/dependencies.ts';
import { idleStoresOf, refuseReplays } from '../../../instruments/visibility/idle-stores.ts';
import { lacksResponse } from '../../../plan/model/invocation.ts';
import { hasSucceeded, type Observation } from '../observation.ts';
import { entriesAmong } from '../plan/entries.ts';
import { type Given, TESTS_LOG } from '../worker/command.ts';
import { describeStoreVariables } from '../worker/store-variables.ts';
import { TestRun } from '../worker/test-run.ts';
import {
  describeSwap,
  describeUnloaded,
  describeUnselected,
  MIGRATE_FIRST,
  SHARED_TRANSACTION,
  WITHOUT_ADAPTER,
  WITHOUT_DATABASE,
  WITHOUT_REQUEST,
  WITHOUT_STORE,
} from '../worker/wording.ts';
import type { Worker } from '../worker/worker.ts';
import { Observer } from './observer.ts';

const MOST_NAMED = 3;

/** All that one run of the tests without a pause has shown. */
export interface ObservedTests extends Pick<Observer, 'tests' | 'outreach' | 'copy' | 'peakBytes'> {
  /** Those of the tests that have not failed. */
  readonly observations: readonly Observation[];
  /** The endpoints of all tests. */
  readonly names: readonly string[];
  readonly result: TestsResult;
  /** The reason why endpoints may be missing. */
  readonly whyFailed: string | undefined;
}

export const someOf = (names: readonly string[]): string =>
  `${names.slice(0, MOST_NAMED).join(', ')}${names.length > MOST_NAMED ? ` and ${names.length - MOST_NAMED} more` : ''}`;

interface Options {
  readonly since: Since | undefined;
  /** The folder of the logs, as a user finds it. */
  readonly logs: string;
  /** How often the command has run, with this time. */
  readonly runs: number;
  /** Whether functions that nobody has named may be entries. */
  readonly guesses: boolean;
  /** The full names of the only tests that count, although all run. */
  readonly counting?: readonly string[] | undefined;
  /** The tests run there, and their process then waits in the worker, if it can. */
  readonly sandbox?: Sandbox | undefined;
}

/** Runs the command once, without any pause. @throws Error where it shows no request, or calls no database of the run */
export async function observeTests(
  worker: Worker,
  given: Given,
  { since, logs, runs, guesses, sandbox, counting }: Options,
): Promise<ObservedTests> {
  const { application, run, outside, log } = worker.instruments;
  const stores = await worker.freshStores();
  const observer = new Observer(worker.instruments, stores, since);
  const start = { ...given, isObserving: true, watched: since?.watched };
  const kept = sandbox && (await worker.start({ ...start, sandbox, goesOn: true }, stores, observer));
  const command = kept?.run ?? new TestRun(worker.server, stores, observer);
  const observe = () => observer.calls.during((kept?.announced() ?? command.pauses(start)).next());
  // The workers get the answers that the providers give now.
  await (sandbox ? observe() : outside.record(observe));

  const seen = observer.conclude();
  const counts = (test: string): boolean => counting?.includes(test) ?? true;
  const all = entriesAmong(seen, observer.functionsOfEntries, guesses).filter(({ test }) => counts(test));
  const { tests, failures } = observer;
  const { exit } = command;
  // A runner may repeat a test until it passes.
  const allFailed = [...failures.keys()].filter((test) => exit?.code !== 0 || tests.get(test)?.outcome !== 'passed');
  const [failed, othersFailed] = partition(allFailed, counts);
  const passed = [...tests].filter(([name, { outcome }]) => outcome === 'passed' && !allFailed.includes(name));
  const testsOf = (some: readonly Observation[]) =>
    new Set(some.flatMap(({ test, isShared }) => (isShared ? [] : test)));
  const withEntry = testsOf(all);
  const withWritingCall = testsOf(seen.filter(({ statements }) => statements.summary !== ''));
  const withoutRequest = passed.flatMap(([name, { calls }]) =>
    counts(name) && !withEntry.has(name) && (withWritingCall.has(name) || calls.some(({ verb }) => verb !== undefined))
      ? name
      : [],
  );
  const result = {
    passed: passed.length,
    failed,
    runs,
    ...(counting && { othersFailed }),
    ...(withoutRequest.length > 0 && { withoutRequest }),
  };
  log.record(caseEvents.tests, result);

  if (othersFailed.length > 0) run.tell?.(`Warning: ${describeFailure(observer, othersFailed, exit)}.`);
  const failure = describeFailure(observer, failed, othersFailed.length > 0 ? undefined : exit);
  const { runner, unloaded, inPlaceOfSqlite } = observer;
  const output = `The output is in ${logs}/${TESTS_LOG}`;
  const advice = [
    inPlaceOfSqlite && describeSwap(inPlaceOfSqlite),
    observer.calls.hasMissedTable && MIGRATE_FIRST,
    describeStoreVariables(stores, application.hosting.directory),
    output,
  ]
    .filter(Boolean)
    .join('. ');
  if (all.length === 0) {
    if (unloaded !== undefined && runner === undefined && tests.size === 0) throw new Error(describeUnloaded(unloaded));
    if (tests.size + failed.length === 0 && given.only.length > 0)
      throw new Error(`no test of --test ran, and the command of the tests ${exit?.summary}`);
    const hasRunNone = failed.length === 0 && [...tests.values()].every(({ outcome }) => outcome === 'skipped');
    // A command without an exit code has been ended by the tool or by a signal.
    if (runner !== undefined && hasRunNone && typeof exit?.code === 'number')
      throw new Error(`${describeUnselected(runner)}. ${output}`);
    if (failure !== undefined) throw new Error(`before any request, ${failure}. ${advice}`);
    if (observer.pidWithSqlite !== undefined) throw command.refusalOfEmbedded(observer.pidWithSqlite);
    if (seen.some((one) => !lacksResponse(one))) throw new Error(WITHOUT_STORE);
    throw new Error(
      passed.length === 0
        ? `no known runner ran a test; ${WITHOUT_ADAPTER}`
        : `no test sent a request to an application in its process, or called a task or a function that writes; ${WITHOUT_REQUEST}`,
    );
  }
  refuseReplays(idleStoresOf(application.services, await trafficOf(run.cluster), observer.called), WITHOUT_DATABASE);
  if (observer.calls.hasGaps) log.leaveOut('some calls of the tests', 'they came faster than the tool could read them');
  if (observer.hasSharedTransaction) log.leaveOut(SHARED_TRANSACTION.what, SHARED_TRANSACTION.why);

  const isSound = ({ carrier }: Observation): boolean => carrier === undefined || !failed.includes(carrier);
  return {
    tests,
    outreach: observer.outreach,
    copy: observer.copy,
    peakBytes: observer.peakBytes,
    observations: all.filter(isSound),
    names: [...new Set(all.map(({ endpoint }) => endpoint))],
    result,
    whyFailed: failure && `${failure}, so endpoints may be missing. ${advice}`,
  };
}

/** A line for each cause by which the set-up of the tests keeps write endpoints from any case. */
export function warningsOfSetUp({ observations }: ObservedTests): readonly string[] {
  const writes = observations.filter((one) => hasSucceeded(one) && !one.isGuessed && one.statements.summary !== '');
  const causes = groupsOf(writes, ({ endpoint }) => endpoint).flatMap((same) => {
    const { endpoint, untestedReason } = same[0];
    const isLost = untestedReason?.cause === 'test-setup' && !same.some(({ isRepeatable }) => isRepeatable);
    return isLost ? { endpoint, ...untestedReason } : [];
  });
  return groupsOf(causes, ({ why }) => why).map((same) => {
    const { why, fix } = same[0];
    return `Warning: no case can run for ${someOf(same.map(({ endpoint }) => endpoint))}: ${why}. ${fix}`;
  });
}

/** Quotes the first error of the project itself. */
function describeFailure({ failures }: Observer, failed: readonly string[], exit: ProgramExit | undefined) {
  if (failed.length === 0)
    return exit === undefined || exit.code === 0 ? undefined : `the command of the tests ${exit.summary}`;
  const quoted = failed.find((test) => failures.get(test));
  if (quoted === undefined) return `${someOf(failed)} failed`;
  return `${someOf(failed)} failed${failed.length > 1 ? `, ${quoted}` : ''} with "${failures.get(quoted)}"`;
}
