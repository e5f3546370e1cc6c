import type { History } from '@qflow/checkers';

/**
 * A rare moment that runs are meant to come through. Counted over many seeds: one that none of them reaches says that
 * the runs do not test what they seem to ("sometimes assertions", Antithesis).
 */
export interface Mark {
  readonly name: string;
  /** In words for people: what had happened where this is reached. */
  readonly meaning: string;
  /** Pure: reads the history alone. */
  isReached(history: History): boolean;
}
