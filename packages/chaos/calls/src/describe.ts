import { type CaseRun, type Cluster, endpointsIn, rehearsal, type Target, valuesOfEvents } from '@qflow/core';
import { applicationOf, items } from '@qflow/systems';
import { describeMasks } from './describe-masks.ts';
import type { Fact } from './effects/facts.ts';
import { describeForecast, type Forecast, forecastOf, sumOf } from './forecast.ts';
import { Harness } from './harness/harness.ts';
import { subjectsFor } from './harness/subjects.ts';
import { WARNING_EVENT } from './recording/record.ts';
import { survey } from './sight/survey.ts';
import { describeUnseen, UNSEEN_EVENT, type Unseen } from './sight/unseen.ts';
import { labelOf, type Point } from './trace/point.ts';
import { unscheduledIn } from './trace/unscheduled.ts';
import { describeTraffic } from './traffic/describe.ts';

const MOST_CALLS = 200;

/** The calls of each operation and the masks, as lines for `--try`. None where no proxy sees them. */
export async function describeCalls(
  target: Target,
  cluster: Cluster,
  signal: AbortSignal,
  tell = (_: string): void => undefined,
): Promise<readonly string[]> {
  const { application, isApplication } = applicationOf(target) ?? {};
  if (
    application === undefined ||
    !isApplication ||
    application.services.length === 1 ||
    cluster.links?.tap === undefined
  )
    return [];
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
  await harness.use(async () => {
    if (application.operations.length > 0) lines.push(...(await describeOperations(harness)));
    if (application.requests.traffic !== undefined)
      lines.push(...(await describeTraffic(harness)), ...gapsOfRecording(run));
  });
  const unseen = valuesOfEvents<Unseen>(run.history.soFar(), UNSEEN_EVENT).map(
    (one) => `Inconclusive: ${describeUnseen(one)}`,
  );
  const unscheduled = (await unscheduledIn(cluster, harness.recorder.filter)).map(
    ({ what, why }) => `Not shown are ${what}: ${why}`,
  );
  return [...lines, ...new Set(unseen), ...unscheduled].map((line) => line.replace(/\p{Cc}/gu, ' '));
}

function gapsOfRecording({ history }: CaseRun): readonly string[] {
  const unreached = endpointsIn(history.soFar()).map(({ name }) => `  ${name}`);
  return [
    ...(unreached.length === 0 ? [] : [`Never reached by the traffic: ${unreached.length}`, ...unreached]),
    ...valuesOfEvents<string>(history.soFar(), WARNING_EVENT).map((text) => `Warning: ${text}`),
  ];
}

async function describeOperations(harness: Harness): Promise<readonly string[]> {
  const { application, run } = harness;
  const [lines, effects, forecasts] = [[] as string[], [] as Fact[], [] as Forecast[]];
  // The other suites may still run, so an obstacle is a line and no error.
  const note = ({ message }: Error): undefined => {
    run.signal.throwIfAborted();
    lines.push(`  unknown: ${message}`);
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
  return [...lines, ...describeMasks(harness, effects), ...(forecasts.length === 0 ? [] : [total])];
}

/** A bracket joins the calls of a transaction. */
function lineOf(call: Point, place: number, calls: readonly Point[]): string {
  const wasOpen = calls.slice(0, place).findLast(({ connection }) => connection === call.connection)?.isInTransaction;
  const bracket = call.isInTransaction ? (wasOpen ? '│' : '┌') : wasOpen ? '└' : ' ';
  return `  ${bracket} ${labelOf(call)}${call.isDurable ? '  (durable)' : ''}`;
}
