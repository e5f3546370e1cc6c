import type { Origin } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import type { Checkpoint, Timeline } from '../../instruments/rewind/timeline.ts';
import { WAITS } from '../../instruments/trace/waits.ts';

interface Options {
  /** The processes are down during each rewind. */
  readonly restarts: boolean;
  /** Its entry is known to change files. */
  readonly hasFiles: boolean;
  /** Puts the memory of the application back. */
  readonly reset?: (() => Promise<void>) | undefined;
}

/** Rewinds the stores and the files. That also removes all damage of earlier cases. */
export function checkpointOrigin(
  instruments: Instruments,
  timeline: Timeline,
  to: Checkpoint,
  options: Options,
): Origin {
  const { processes, recorder, requester, stores, waits } = instruments;
  const rewind = () => waits.during('rewind', () => timeline.rewind(to));
  return {
    isRewound: true,
    fresh: () => ({ ...checkpointOrigin(instruments, timeline, to, { ...options, restarts: true }), isFresh: true }),
    async restore() {
      await processes.revive();
      // No queue is rewound, so a job must end before its rows go. A consumer may also keep a message for a later time.
      const isWorking = () => Boolean(recorder.reading.unacknowledged) && recorder.quietMs < WAITS.job.ms;
      await recorder.until('rewind', () => recorder.pending.length === 0 && !isWorking(), requester.timeoutMs);
      if (options.reset) await waits.during('start', options.reset);
      if (options.restarts) {
        await processes.whileAllAreDown(rewind);
        await recorder.rest(WAITS.firstJob.whereNoneWasSeenMs);
      } else {
        // A transaction that a request has left open keeps its rows locked.
        await rewind().catch((thrown) =>
          recorder.reading.inTransaction.length > 0 ? processes.whileAllAreDown(rewind) : Promise.reject(thrown),
        );
      }
      stores.forgetSent();
      return {
        words: requester.newWords(),
        removedFiles: async () => (options.hasFiles ? timeline.filesRemovedSince(to) : []),
      };
    },
  };
}
