import type { Tally } from '@qflow/core';

export interface Outcome {
  /** `lost`: the run hung, or ended its process. */
  readonly verdict: string;
  readonly reason: string;
  /** The bugs, on or off, whose functions ran. */
  readonly reached: readonly string[];
  /** Hashes of the history. */
  readonly marks: readonly string[];
  /** What it came through, where a configuration was given. */
  readonly features?: readonly string[];
  readonly tally?: Tally;
  /** How many events nodes and clients wrote down. */
  readonly events: number;
}

/** The command does not count a lost run as a failure either. */
export const isFailure = ({ verdict }: Outcome): boolean => verdict === 'fail' || verdict === 'aborted';

export const lost = (reason: string): Outcome => ({ verdict: 'lost', reason, reached: [], marks: [], events: 0 });

export const areAlike = (one: Outcome, other: Outcome): boolean =>
  one.verdict === other.verdict && one.marks.join() === other.marks.join();
