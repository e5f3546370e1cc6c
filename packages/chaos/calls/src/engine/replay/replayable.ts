import type { Noise } from '../../instruments/effects/noise.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import type { Timeline } from '../../instruments/rewind/timeline.ts';
import type { Traffic } from '../../plan/endpoints.ts';
import type { Exchange } from '../../plan/model/exchange.ts';
import type { Rows } from '../../plan/model/rows.ts';
import type { Path, Paths } from '../../plan/paths.ts';

/** Requests with their checkpoints: a whole recording, or the replays in one paused test. */
export interface Replayable {
  readonly instruments: Instruments;
  readonly traffic: Traffic;
  readonly timeline: Timeline;
  readonly noise: Noise;
  readonly paths: Record<
    'of' | 'nearestTo',
    (one: Exchange) => Pick<Path, 'id' | 'name' | 'title' | 'sample'> | undefined
  > &
    Pick<Paths, 'isSkipped'>;
  /** Whether other reads make the changes of this read too. */
  isHabit(read: Exchange): boolean;
  /** Whether a fork with the present memory has served this request, and has had no work left after it. */
  hasShownAll?(exchange: Exchange): boolean;
  /** Written in the background while the traffic ran. */
  readonly tablesOfJobs?: readonly string[];
  /** Of a paused test: the rows before its present request. */
  readonly rows?: Rows | undefined;
  /** Of a paused test: the replays of all tests. */
  readonly ofAllTests?: readonly Exchange[];
  /** Puts the memory of the application back, before each rewind. */
  readonly reset?: () => Promise<void>;
}
