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
import { instrumentsOf, observing } from './instruments/harness/instruments.ts';
import { unscheduledIn } from './instruments/trace/unscheduled.ts';
import { describeIdle, IDLE_STORES_EVENT, type IdleStores } from './instruments/visibility/idle-stores.ts';
import { describeUnseen, UNSEEN_EVENT, type Unseen } from './instruments/visibility/unseen.ts';
import type { Preview } from './plan/forecast.ts';
import type { Selection } from './plan/selection.ts';
import { previewCommands } from './sources/commands/after-operations.ts';
import { describeOperations } from './sources/operations/describe.ts';
import { previewTests } from './sources/tests/tests.ts';
import { WARNING_EVENT } from './sources/traffic/recorder/record.ts';
import { previewTraffic } from './sources/traffic/traffic.ts';

const SUITES = ['races', 'calls'] as const;

interface Trial extends Pick<CaseRun, 'baseline'> {
  readonly target: Target;
  readonly experiments: readonly Experiment[];
  readonly selection: Omit<Selection, 'suites'>;
  /** The folder that will keep the logs, as a user finds it. */
  readonly logs: string;
}

/** The plan of the tests or the traffic, or the calls of each operation and the masks, as lines for `--try`. None where no proxy sees them. */
export async function describeCalls(
  { target, experiments, selection, baseline, logs }: Trial,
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
    selection: undefined,
    baseline,
    healing: {
      scope() {
        throw new Error('a trial injects no fault');
      },
    },
    exits: () => [],
    tell,
    onCase: () => undefined,
  };
  const names = experiments.flatMap(({ name }) => namesBehind(name));
  const named = SUITES.filter((suite) => names.includes(`${suite}/traffic`) || names.includes(`${suite}/tests`));
  const chosen = { ...selection, suites: named.length > 0 ? named : SUITES };
  if (application.hosting.tests) return previewTests(run, application, chosen, logs);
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
    const recorded = await previewTraffic(instruments, chosen);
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
