import { checkpointOrigin } from '../../engine/origins/checkpoint.ts';
import { Replayer } from '../../engine/replay/replayer.ts';
import type { Entry, Origin } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import type { Checkpoint, Timeline } from '../../instruments/rewind/timeline.ts';
import { trafficSettingsOf } from '../../instruments/settings.ts';
import { entriesOf } from '../operations/entries.ts';
import type { Recording } from '../traffic/recording.ts';
import type { Moment } from './search.ts';

/** The state before each recorded write, and the last one. It must come before the first rewind. */
export async function momentsOfTraffic(
  recording: Recording,
  restarts = trafficSettingsOf(recording.instruments.application).restartOnRewind,
): Promise<readonly Moment[]> {
  const { instruments, timeline, traffic, paths } = recording;
  if (instruments.commands.names.length === 0) return [];
  const replayer = new Replayer(recording, restarts);
  const originAt = (to: Checkpoint) =>
    checkpointOrigin(instruments, timeline, to, { restarts: false, hasFiles: false });
  const moments = traffic.exchanges.filter(traffic.isWrite).map((write): Moment => {
    const entry = replayer.entryOf(write);
    const { calls, changes, before } = write;
    return {
      origin: originAt(before),
      next: {
        entry,
        calls,
        changes,
        title: paths.nearestTo(write)?.title ?? write.endpoint,
        isSkipped: paths.isSkipped(write),
      },
    };
  });
  return [...moments, { origin: originAt(await timeline.checkpoint()) }];
}

/** Sends each written operation on an item of its own. Gives the state before each, and the last one. */
export async function momentsOfOperations(instruments: Instruments, timeline: Timeline): Promise<readonly Moment[]> {
  const { requester, recorder, stores } = instruments;
  const originNow = async () =>
    checkpointOrigin(instruments, timeline, await timeline.checkpoint(), { restarts: false, hasFiles: false });
  const moments: Moment[] = [];
  for (const original of entriesOf(instruments)) {
    await requester.profileOf(original);
    // No checkpoint holds a job that is put off.
    if (requester.gateBefore(original)) continue;
    const item = await original.origin.restore([original]);
    const rewound = await originNow();
    const origin: Origin = {
      isRewound: true,
      restore: (entries) => rewound.restore(entries).then(() => item.again!()),
    };
    const entry: Entry = { ...original, original, origin, invoke: (state) => original.invoke(state, 0) };
    await recorder.begin();
    await stores.mark();
    const reply = await requester.send(() => entry.invoke(item, 0));
    await requester.rest([reply], true);
    if (original.isAwaited) await reply.untilShown?.();
    const work = { entry, calls: [...recorder.trace], changes: await stores.changes() };
    moments.push({ origin: rewound, next: { ...work, title: entry.name, isSkipped: reply.outcome !== 'accepted' } });
  }
  await instruments.deferral.finish();
  return [...moments, { origin: await originNow() }];
}
