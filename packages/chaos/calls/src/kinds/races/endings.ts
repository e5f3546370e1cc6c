import type { Grader, Grounds } from '../../instruments/effects/grader.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import type { Entry, Reply } from '../../instruments/harness/entry.ts';
import type { Call } from '../../instruments/trace/call.ts';

export type End = Pick<Reply, 'outcome' | 'meaning' | 'code' | 'raised' | 'hasToken'> & Partial<Pick<Reply, 'body'>>;

/** The end of a race, or of a run without one. A request that was not sent has no reply. */
export interface Ending {
  readonly lines: readonly Line[];
  readonly replies: readonly (End | undefined)[];
  /** The bodies of the acknowledged writes. */
  readonly responses: readonly Line[];
  readonly calls?: readonly Call[];
}

/** A run without a race, with a name such as `A, then B`. */
export type Order = Ending & { readonly name: string; readonly order: readonly number[] };

export interface Expected {
  readonly requests: readonly Entry['effect'][];
  /** Both orders, each request alone, and neither. */
  readonly endings: readonly Order[];
  /** The tables that both requests write, which name the cause. */
  readonly contested: string;
  /** Whether a job writes it that no reference could put off, although that order is sound. */
  isOfUnpausedJob(line: Line): boolean;
  graderFor(grounds: Grounds): Grader;
}
