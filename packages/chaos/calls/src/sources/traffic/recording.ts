import { counted, KnownTraffic } from '@qflow/core';
import { listUnknownWebhooks, routeOf } from '../../engine/entries/webhooks.ts';
import type { Replayable } from '../../engine/replay/replayable.ts';
import { type Instruments, openStores } from '../../instruments/harness/instruments.ts';
import type { Since } from '../../instruments/harness/since.ts';
import { Timeline } from '../../instruments/rewind/timeline.ts';
import { trafficSettingsOf } from '../../instruments/settings.ts';
import { trafficOf } from '../../instruments/state/dependencies.ts';
import { isAmong } from '../../instruments/trace/call.ts';
import { isStatement, statementOf } from '../../instruments/trace/statement.ts';
import { IDLE_STORES_EVENT, idleStoresOf, refuseReplays } from '../../instruments/visibility/idle-stores.ts';
import { Effects } from '../../plan/effects.ts';
import { type Endpoint, Traffic, untestedReasonIn } from '../../plan/endpoints.ts';
import { Usage } from '../../plan/noise.ts';
import { type Observed, plannedPath, type Untestable } from '../../plan/observed.ts';
import { Paths } from '../../plan/paths.ts';
import { isTimed, type Selection } from '../../plan/selection.ts';
import { describeObserved } from '../wording.ts';
import { recordExchanges } from './exchanges.ts';
import { TrafficRecorder } from './recorder/record.ts';
import { samplesOfTraffic } from './samples.ts';

export interface Recording extends Omit<Replayable, 'paths'>, Observed {
  /** Its command has succeeded. */
  readonly isWhole: boolean;
}

/** Records the traffic, and keeps its checkpoints while `use` runs. */
export async function withRecording<Result>(
  instruments: Instruments,
  use: (recording: Recording) => Promise<Result>,
  selection: Selection,
  since?: Since,
): Promise<Result> {
  const { application, run, log, recorder, stores } = instruments;
  const timeline = await Timeline.open(application, run.cluster);
  const source = new TrafficRecorder(run, application);
  const tellLeftOut = (): void => {
    for (const { what, why } of timeline.leftOut) log.leaveOut(what, why);
  };
  try {
    await openStores(instruments);
    const beganMs = recorder.nowMs;
    const exchanges = await instruments.outside.record(() => recordExchanges(instruments, timeline, source, since));
    const tablesOfJobs = recorder.durableCalls.flatMap(({ isOfJob, writes }) => (isOfJob ? writes : []));
    const effects = new Effects(exchanges, {
      hasDatabase: stores.hasDatabase,
      isOfBackground: (table, { isRead, isAtRest }) =>
        recorder.background.writes(table) || ((isRead || !isAtRest) && isAmong(table, tablesOfJobs)),
    });
    const traffic = new Traffic(exchanges, (one) => effects.exceedsRead(one));
    run.tell?.(
      describeObserved(counted(exchanges.length, 'request'), recorder.nowMs - beganMs, traffic.endpoints.length),
    );
    await timeline.reviewServices(application, run.cluster);
    tellLeftOut();
    if (traffic.endpoints.length + instruments.commands.names.length === 0)
      throw new Error('the traffic has only reads; "traffic" needs tests that also write');
    const idle = idleStoresOf(application.services, await trafficOf(run.cluster));
    refuseReplays(idle);
    if (idle.names.length > 0) log.record(IDLE_STORES_EVENT, idle);
    if (effects.habits.length > 0)
      log.leaveOut(
        `the writes that most reads make (${effects.habits.join('; ')})`,
        'they make no GET a write endpoint',
      );

    listUnknownWebhooks(
      instruments,
      exchanges.flatMap(({ endpoint, invocation }) => [endpoint, routeOf(invocation.method, invocation.url)]),
    );
    const names = [...new Set(exchanges.map(({ endpoint }) => endpoint))];
    const known = run.baseline && new KnownTraffic(run.baseline, names, isTimed(selection));
    const only = typeof run.selection === 'object' ? run.selection.only : undefined;
    const { skip } = trafficSettingsOf(application);
    const choice = { known, only };
    const paths = new Paths(traffic, effects, samplesOfTraffic(choice), skip);
    const endpointOf = ({ name, exchanges }: Endpoint) => ({ name, requests: exchanges.length });
    function untestable(endpoint: Endpoint): Untestable {
      return {
        title: endpoint.name,
        planned: { endpoint: endpointOf(endpoint) },
        isSkipped: paths.isSkipped(endpoint.exchanges[0]!),
        untestedReason: untestedReasonIn(endpoint),
      };
    }
    // The calls of jobs count too, since a worker changes the rows of an outbox.
    const usage = new Usage(
      exchanges.map(({ endpoint, isRead, calls }) => ({
        endpoint,
        isRead,
        statements: calls.filter(isStatement).map(statementOf),
      })),
    );
    const result = await use({
      instruments,
      traffic,
      timeline,
      isHabit: (read) => !traffic.endpointOf(read),
      tablesOfJobs,
      paths,
      known,
      sequences: [traffic],
      untestable: traffic.endpoints.filter(({ writes }) => writes.length === 0).map(untestable),
      queries: traffic.queries,
      foreignKeys: stores.foreignKeys,
      usage,
      noise: usage.noiseIn(exchanges),
      plannedOf: (path) => ({
        endpoint: endpointOf(path.endpoint),
        path: plannedPath(path, path.writes.length),
      }),
      isWhole: source.isWhole,
    });
    tellLeftOut();
    return result;
  } finally {
    await Promise.all([source.close(), timeline.close()]);
  }
}
