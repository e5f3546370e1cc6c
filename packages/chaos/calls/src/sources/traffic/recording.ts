import { type Instruments, openStores } from '../../harness/instruments.ts';
import { TrafficRecorder } from '../../recording/record.ts';
import { Timeline } from '../../rewind/timeline.ts';
import { describeIdle, IDLE_ADVICE, IDLE_STORES_EVENT, idleStoresOf } from '../../sight/idle-stores.ts';
import { trafficOf } from '../../state/dependencies.ts';
import { Traffic } from './endpoints.ts';
import { Replayer } from './replayer.ts';
import { recordTape } from './tape.ts';

export interface Recording {
  readonly instruments: Instruments;
  readonly traffic: Traffic;
  readonly timeline: Timeline;
  readonly replayer: Replayer;
  /** Written in the background while the traffic ran. */
  readonly tablesOfJobs: readonly string[];
}

/** Records the traffic, and keeps its checkpoints while `use` runs. */
export async function withRecording<Result>(
  instruments: Instruments,
  use: (recording: Recording) => Promise<Result>,
  recordsMs = Number.POSITIVE_INFINITY,
): Promise<Result> {
  const { application, run, log, recorder } = instruments;
  const timeline = await Timeline.open(application, run.cluster);
  const source = new TrafficRecorder(run, application, { ms: recordsMs });
  const tellLeftOut = (): void => {
    for (const { what, why } of timeline.leftOut) log.leaveOut(what, why);
  };
  try {
    await openStores(instruments);
    const traffic = new Traffic(await recordTape(instruments, timeline, source));
    await timeline.reviewServices(application, run.cluster);
    tellLeftOut();
    if (traffic.endpoints.length === 0)
      throw new Error('the traffic has only reads; "traffic" needs tests that also write');
    // Replays would write to a database that the run does not know.
    const idle = idleStoresOf(application.services, await trafficOf(run.cluster));
    if (idle.hasNoDatabase) throw new Error(`${describeIdle(idle)}, so no request was replayed. ${IDLE_ADVICE}`);
    if (idle.names.length > 0) log.record(IDLE_STORES_EVENT, idle);
    const tablesOfJobs = recorder.durableCalls.flatMap(({ isOfJob, writes }) => (isOfJob ? writes : []));
    const replayer = new Replayer(instruments, timeline, traffic);
    const result = await use({ instruments, traffic, timeline, tablesOfJobs, replayer });
    tellLeftOut();
    return result;
  } finally {
    await Promise.all([source.close(), timeline.close()]);
  }
}
