import {
  type CaseRun,
  type Cluster,
  type Experiment,
  endpointsIn,
  namesBehind,
  rehearsal,
  type Target,
  valuesOfEvents,
} from '@qflow/core';
import { applicationOf, items } from '@qflow/systems';
import type { Preview } from './engine/forecast.ts';
import { instrumentsOf, observing } from './harness/instruments.ts';
import { WARNING_EVENT } from './recording/record.ts';
import { describeIdle, IDLE_STORES_EVENT, type IdleStores } from './sight/idle-stores.ts';
import { describeUnseen, UNSEEN_EVENT, type Unseen } from './sight/unseen.ts';
import { previewCommands } from './sources/commands/after-operations.ts';
import { describeOperations } from './sources/operations/describe.ts';
import { describeTests } from './sources/tests/describe.ts';
import { describeTraffic } from './sources/traffic/describe.ts';
import { unscheduledIn } from './trace/unscheduled.ts';

const SUITES = ['races', 'calls'] as const;

/** The calls of each operation and the masks, as lines for `--try`. None where no proxy sees them. */
export async function describeCalls(
  {
    target,
    experiments,
    tests,
  }: {
    readonly target: Target;
    readonly experiments: readonly Experiment[];
    readonly tests?: readonly string[] | undefined;
  },
  cluster: Cluster,
  signal: AbortSignal,
  tell = (_: string): void => undefined,
): Promise<Preview> {
  const { application, isApplication } = applicationOf(target) ?? {};
  if (
    application === undefined ||
    !isApplication ||
    application.services.length === 1 ||
    cluster.links?.tap === undefined
  )
    return { lines: [] };
  const run: CaseRun = {
    ...rehearsal(cluster, target.timeoutMs ?? items(application).timeoutMs, signal),
    selection: 'none',
    healing: {
      scope() {
        throw new Error('a trial injects no fault');
      },
    },
    exits: () => [],
    tell,
    onCase: () => undefined,
  };
  if (application.hosting.tests) return describeTests(run, application, tests);
  const lines: string[] = [];
  const instruments = instrumentsOf(run, application);
  let problem: string | undefined;
  await observing(instruments, async () => {
    if (application.operations.length > 0) {
      const written = await describeOperations(instruments);
      lines.push(...written.lines);
      // Other suites run without cases too.
      if (experiments.every(({ cases }) => cases !== undefined)) problem = written.problem;
    }
    if (application.requests.traffic === undefined)
      return void lines.push(...(await previewCommands(instruments, SUITES)));
    const names = experiments.flatMap(({ name }) => namesBehind(name));
    const chosen = SUITES.filter((suite) => names.includes(`${suite}/traffic`));
    const recorded = await describeTraffic(instruments, chosen.length > 0 ? chosen : SUITES);
    lines.push(...recorded.lines, ...gapsOfRecording(run));
    problem = recorded.problem;
  });
  const unseen = valuesOfEvents<Unseen>(run.history.soFar(), UNSEEN_EVENT).map(
    (one) => `Inconclusive: ${describeUnseen(one)}`,
  );
  const unscheduled = (await unscheduledIn(cluster, instruments.recorder.filter)).map(
    ({ what, why }) => `Not shown are ${what}: ${why}`,
  );
  return {
    lines: [...lines, ...new Set(unseen), ...unscheduled].map((line) => line.replace(/\p{Cc}/gu, ' ')),
    problem,
  };
}

function gapsOfRecording({ history }: CaseRun): readonly string[] {
  const unreached = endpointsIn(history.soFar()).map(({ name }) => `  ${name}`);
  return [
    ...(unreached.length === 0 ? [] : [`Never reached by the traffic: ${unreached.length}`, ...unreached]),
    ...valuesOfEvents<IdleStores>(history.soFar(), IDLE_STORES_EVENT).map((idle) => `Warning: ${describeIdle(idle)}`),
    ...valuesOfEvents<string>(history.soFar(), WARNING_EVENT).map((text) => `Warning: ${text}`),
  ];
}
