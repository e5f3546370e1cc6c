import {
  CALL_TAP,
  type CaseRun,
  type Cases,
  defaultStopConditions,
  type Experiment,
  FIRST_START,
  type Target,
} from '@qflow/core';
import {
  type Application,
  appExperiment,
  applicationOf,
  type ItemOperation,
  items,
  outsideNamed,
} from '@qflow/systems';
import type { CheckName } from './findings/check-table.ts';
import { callsReached, checksOf } from './findings/checks.ts';
import { runnableCommands } from './instruments/harness/commands.ts';
import { instrumentsOf } from './instruments/harness/instruments.ts';
import { isOfApplication } from './instruments/rewind/stores.ts';
import { NO_PROXY } from './instruments/trace/unscheduled.ts';
import { storesUsed } from './instruments/visibility/idle-stores.ts';
import { writesSeen } from './instruments/visibility/unseen.ts';
import { isTimed, type Selection } from './plan/selection.ts';
import { endpointsTested, testsPass, wholeTraffic } from './sources/checks.ts';
import { testCommands } from './sources/commands/after-operations.ts';
import { testOperation } from './sources/operations/operations.ts';
import { testStart } from './sources/start.ts';
import { testInTests } from './sources/tests/tests.ts';
import { testTraffic } from './sources/traffic/traffic.ts';

type Definition = Pick<Experiment, 'name' | 'question' | 'expectation' | 'notPromised' | 'onlyByFullName'> & {
  readonly cases: Cases;
  readonly checks: readonly CheckName[];
};

const needs = [CALL_TAP, 'processes.kill', 'processes.restart'];
const ofRequests: readonly CheckName[] = [
  'correct-reads',
  'invariant',
  'no-leaks',
  'serves-again',
  'across-systems',
  'clean-responses',
];
const ofSuites = {
  races: {
    when: 'another request runs between two of its calls',
    expectation:
      'Responses, reads and stored data are those of some serial order, or of one request with the other refused.',
    checks: ['serial-order'],
  },
  calls: {
    when: 'any one of its calls fails',
    expectation: 'The request has all of its effect or none, nothing happens twice, and nothing stays locked.',
    checks: ['all-or-nothing', 'at-most-once', 'retry-completes', 'keeps-trying'],
  },
} as const;

/** Adds the suites `races` and `calls` to the experiments of an application. They run only by name. */
export function withCallSuites(experiments: readonly Experiment[], target: Target): readonly Experiment[] {
  const { application, isApplication } = applicationOf(target) ?? {};
  if (application === undefined || !isApplication) return experiments;
  const { operations } = application;
  const definitions = [
    ...operations.map((one) => races(application, one)),
    ...(application.hosting.tests ? [] : [startsTogether(application)]),
    ...operations.map((one) => faults(application, one)),
    ...(operations.length > 0 ? [start(application)] : []),
  ];
  const suites = rewoundSourceOf(application) ? (['races', 'calls'] as const) : [];
  const added = [
    ...definitions.map((one) => experimentOf(application, one)),
    ...suites.map((suite) => trafficExperiment(application, { suites: [suite] })),
  ];
  return [...experiments, ...added.filter(({ name }) => !experiments.some((one) => one.name === name))];
}

/** For `--quick`: the races and the faults of the operation that most likely has a condition to check. */
export function quickCaseNames(target: Target, runnable: readonly string[]): readonly string[] {
  const { application } = applicationOf(target) ?? {};
  if (application === undefined) return [];
  const scoreOf = ({ name, chain, write, isRetried, once }: ItemOperation): number =>
    2 * Number(application.requests.operations?.[name]?.refused !== undefined || isRetried || once !== undefined) +
    Number(chain.length > 1 && write.method !== 'DELETE');
  const ranked = application.operations.toSorted((one, other) => scoreOf(other) - scoreOf(one));
  return ['races', 'calls'].flatMap(
    (suite) =>
      ranked.map((one) => `${suite}/${slugOf(application, one)}`).find((name) => runnable.includes(name)) ?? [],
  );
}

/** The names of experiments have fewer characters than those of operations, and some are taken. */
function slugOf({ operations, requests }: Application, operation: ItemOperation): string {
  const slugs = operations.map(({ name }) => name.replace(/(?<=[a-z\d])(?=[A-Z])|_/g, '-').toLowerCase());
  const place = operations.indexOf(operation);
  const slug = slugs[place]!;
  const isTaken = slug === 'start' || ((slug === 'traffic' || slug === 'commands') && requests[slug] !== undefined);
  return isTaken || slugs.indexOf(slug) < place ? `${slug}-${place + 1}` : slug;
}

const races = (application: Application, operation: ItemOperation): Definition => ({
  name: `races/${slugOf(application, operation)}`,
  question: `Does ${operation.name} stay right when ${ofSuites.races.when}?`,
  expectation: ofSuites.races.expectation,
  checks: ['lives', ...ofSuites.races.checks, ...ofRequests],
  cases: {
    description: `hold ${operation.name} after each call, and run another request`,
    needs: [...needs, 'processes.pause'],
    victims: Math.max(1, application.services.flatMap(({ role, nodes }) => (role === 'worker' ? nodes : [])).length),
    run: async (run) => testOperation(instrumentsOf(run, application), operation.name, 'races'),
  },
});

const faults = (application: Application, operation: ItemOperation): Definition => ({
  name: `calls/${slugOf(application, operation)}`,
  question: `Does ${operation.name} stay right when ${ofSuites.calls.when}?`,
  expectation: ofSuites.calls.expectation,
  checks: ['lives', ...ofSuites.calls.checks, ...ofRequests],
  cases: {
    description: `cut each call of ${operation.name}, fail it, lose its response, and kill its caller`,
    needs,
    victims: 1,
    run: async (run) => testOperation(instrumentsOf(run, application), operation.name, 'calls'),
  },
});

const quoted = (commands: 'manual' | readonly (readonly string[])[]): string =>
  commands === 'manual' ? 'manual requests' : commands.map((words) => `"${words.join(' ')}"`).join(', ');

/** The source whose cases rewind the stores. Traffic tests the commands together with its endpoints. */
function rewoundSourceOf(application: Application) {
  const { tests } = application.hosting;
  const { traffic } = application.requests;
  if (tests)
    return {
      key: 'tests',
      unit: 'write endpoint',
      description: `run ${quoted(tests.run)}, and plan; pause the chosen tests before a write, and run the cases there`,
      checks: [testsPass],
      test: (run: CaseRun, selection: Selection) => testInTests(run, application, selection),
    };
  if (traffic)
    return {
      key: 'traffic',
      unit: 'write endpoint',
      description: `record ${quoted(traffic.run)}; for each case, rewind the stores and replay a write`,
      checks: [wholeTraffic, storesUsed],
      test: (run: CaseRun, selection: Selection) => testTraffic(instrumentsOf(run, application), selection),
    };
  if (runnableCommands(application).length === 0) return undefined;
  return {
    key: 'commands',
    unit: 'command',
    description: 'send each operation; for each case, rewind the stores and run a command',
    checks: [],
    test: (run: CaseRun, selection: Selection) => testCommands(instrumentsOf(run, application), selection),
  };
}

/** Records once, also for both suites. `namesBehind` reads its name. */
export function trafficExperiment(application: Application, selection: Selection): Experiment {
  const { suites, part: { index = 0, count = 1 } = {} } = selection;
  const hasRaces = suites.includes('races');
  const { key, unit, description, checks, test } = rewoundSourceOf(application)!;
  const definition: Definition = {
    name: `${suites[0]}/${key}`,
    question: `Does each ${unit} stay right when ${suites.map((suite) => ofSuites[suite].when).join(', and when ')}?`,
    expectation: suites.map((suite) => ofSuites[suite].expectation).join(' '),
    checks: ['lives', ...suites.flatMap((suite) => ofSuites[suite].checks), ...ofRequests],
    cases: {
      description,
      needs: hasRaces ? [...needs, 'processes.pause'] : needs,
      victims: application.services.filter(isOfApplication).flatMap(({ nodes }) => nodes).length,
      rewinds: true,
      isPartial: isTimed(selection) || selection.tests !== undefined,
      isBounded: isTimed(selection),
      run: async (run) => test(run, selection),
    },
  };
  return {
    ...experimentOf(application, definition, [...checks, endpointsTested(selection, key)]),
    name: `${suites.join('+')}/${key}${count > 1 ? `@${index + 1}-of-${count}` : ''}`,
  };
}

function start(application: Application): Definition {
  const external = application.services.find((service) => service.external && !service.isStandIn);
  return {
    name: 'calls/start',
    question: 'Does the first start finish when it is killed after any of its writes, and runs again?',
    expectation: 'The second attempt succeeds, and leaves the schema and the data of an undisturbed start.',
    checks: ['start-resumes', 'runs-twice'],
    ...(external && { notPromised: `Each case needs empty stores, and the run has not started ${external.name}.` }),
    cases: {
      description: 'kill the first start after each durable call, and start again',
      needs: [...needs, FIRST_START],
      victims: application.services.flatMap(({ nodes }) => nodes).length,
      run: async (run) => testStart(instrumentsOf(run, application), 'calls'),
    },
  };
}

function startsTogether(application: Application): Definition {
  const alone = start(application);
  return {
    ...alone,
    name: 'races/start',
    question: 'Can two instances make their first start at once, on one database?',
    expectation: 'Both start, and leave the schema and the data that they leave one after the other.',
    checks: ['starts-together'],
    onlyByFullName: true,
    cases: {
      ...alone.cases,
      description: 'hold the first start after each call, and start another instance',
      run: async (run) => testStart(instrumentsOf(run, application), 'races'),
    },
  };
}

function experimentOf(
  application: Application,
  { checks, ...definition }: Definition,
  ofCoverage = [storesUsed, writesSeen, callsReached],
): Experiment {
  const { name, question } = definition;
  const { services, hosting, invariant } = application;
  const names = [
    ...checks.filter((check) => check !== 'invariant' || invariant !== undefined),
    'exact-state' as const,
    'same-outcome' as const,
  ];
  return {
    ...appExperiment({ name, question, timeline: [] }),
    ...definition,
    ...(services.length === 1 && { notPromised: `The application has no service that it calls, and ${NO_PROXY}.` }),
    ...(hosting.target.attached !== undefined && {
      notPromised: 'Calls are held only in an application that the run starts.',
    }),
    onlyIfNamed: true,
    workload: items(application),
    stopConditions: defaultStopConditions.filter(({ stop }) => stop.startsWith('host-')),
    checks: [...checksOf(names), outsideNamed, ...ofCoverage],
  };
}
