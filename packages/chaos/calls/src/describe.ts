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
import { describeMasks } from './describe-masks.ts';
import type { Fact } from './effects/facts.ts';
import { describeForecast, type Forecast, forecastOf, sumOf } from './forecast.ts';
import { Harness } from './harness/harness.ts';
import { internalErrorIn } from './harness/internal-error.ts';
import { subjectsFor } from './harness/subjects.ts';
import { WARNING_EVENT } from './recording/record.ts';
import { describeIdle, IDLE_STORES_EVENT, type IdleStores } from './sight/idle-stores.ts';
import { survey } from './sight/survey.ts';
import { describeUnseen, UNSEEN_EVENT, type Unseen } from './sight/unseen.ts';
import { labelOf, type Point } from './trace/point.ts';
import { unscheduledIn } from './trace/unscheduled.ts';
import { describeTraffic, type Preview } from './traffic/describe.ts';

const MOST_CALLS = 200;
const SUITES = ['races', 'calls'] as const;

/** The calls of each operation and the masks, as lines for `--try`. None where no proxy sees them. */
export async function describeCalls(
  { target, experiments }: { readonly target: Target; readonly experiments: readonly Experiment[] },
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
  const lines: string[] = [];
  const harness = new Harness(run, application);
  let problem: string | undefined;
  await harness.use(async () => {
    if (application.operations.length > 0) {
      const written = await describeOperations(harness);
      lines.push(...written.lines);
      // Other suites run without cases too.
      if (experiments.every(({ cases }) => cases !== undefined)) problem = written.problem;
    }
    if (application.requests.traffic === undefined) return;
    const names = experiments.flatMap(({ name }) => namesBehind(name));
    const chosen = SUITES.filter((suite) => names.includes(`${suite}/traffic`));
    const recorded = await describeTraffic(harness, chosen.length > 0 ? chosen : SUITES);
    lines.push(...recorded.lines, ...gapsOfRecording(run));
    problem = recorded.problem;
  });
  const unseen = valuesOfEvents<Unseen>(run.history.soFar(), UNSEEN_EVENT).map(
    (one) => `Inconclusive: ${describeUnseen(one)}`,
  );
  const unscheduled = (await unscheduledIn(cluster, harness.recorder.filter)).map(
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

async function describeOperations(harness: Harness): Promise<Preview> {
  const { application, run } = harness;
  const [lines, effects, forecasts] = [[] as string[], [] as Fact[], [] as Forecast[]];
  // The other suites may still run, so an obstacle is a line and no error.
  const note = (thrown: Error): undefined => {
    run.signal.throwIfAborted();
    if (internalErrorIn(thrown)) throw thrown;
    lines.push(`  unknown: ${thrown.message}`);
  };
  await harness.openStores().catch(note);
  for (const operation of application.operations) {
    lines.push(`Calls of ${operation.name}:`);
    const subject = subjectsFor(application, operation)[0]!;
    const plain = await survey(harness, subject).catch(note);
    const sample = plain?.samples[0];
    const calls = sample?.traces[0] ?? [];
    effects.push(...(sample?.facts ?? []));
    lines.push(...calls.slice(0, MOST_CALLS).map(lineOf));
    if (calls.length > MOST_CALLS) lines.push(`  and ${calls.length - MOST_CALLS} more`);
    const forecast = plain && (await forecastOf(harness, subject, plain).catch(note));
    if (forecast === undefined) continue;
    forecasts.push(forecast.races, forecast.calls);
    lines.push(`  races: ${describeForecast(forecast.races)}; calls: ${describeForecast(forecast.calls)}`);
  }
  const total = `Expected for races and calls: ${describeForecast(sumOf(forecasts))}. Findings, jobs, timers and starts add to that.`;
  lines.push(...describeMasks(harness, effects));
  return forecasts.length === 0
    ? { lines, problem: 'no case would run; the list of calls has the cause for each operation' }
    : { lines: [...lines, total] };
}

/** A bracket joins the calls of a transaction. */
function lineOf(call: Point, place: number, calls: readonly Point[]): string {
  const wasOpen = calls.slice(0, place).findLast(({ connection }) => connection === call.connection)?.isInTransaction;
  const bracket = call.isInTransaction ? (wasOpen ? '│' : '┌') : wasOpen ? '└' : ' ';
  return `  ${bracket} ${labelOf(call)}${call.isDurable ? '  (durable)' : ''}`;
}
