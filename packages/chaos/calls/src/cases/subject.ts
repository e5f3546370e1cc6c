import type { LeftOut, TracedCall } from '@qflow/core';
import type { AddedIndex } from '@qflow/protocols/readers';
import type { Noise } from '../instruments/effects/noise.ts';
import { type Entry, type Origin, pathOf, type Read, type Reply, type Scenario } from '../instruments/harness/entry.ts';
import type { Reference } from '../instruments/harness/reference.ts';
import type { Sampler } from '../instruments/harness/sampler.ts';
import type { Words } from '../instruments/harness/words.ts';
import type { Timer } from '../instruments/trace/timers.ts';
import type { Data } from './data.ts';

/** An entry under test, with all that its source knows to meet it. */
export interface Subject {
  /** That of its entry, or that of another state. */
  readonly name: string;
  readonly scenario: Scenario;
  /**
   * Absent where it gets all its cases. `pairs`: another subject has the own cases of its path. `best`: it gets only its best race and
   * its best fault now, since time is short.
   */
  readonly share?: 'pairs' | 'best';
  /** The cases that its source has planned, and cannot give it. */
  readonly missed?: readonly LeftOut[];
  /** Every distinct read of a recording. */
  readonly allReads?: readonly Read[];
  /** Absent where the source has too few requests to recognize any. */
  readonly noise?: Noise;
  /** The same entry from other states. */
  readonly others?: readonly Subject[];
  /** Shows that the origin restores all that the entry depends on. @throws where its cases would compare nothing */
  verify?(): Promise<void>;
  /** Whether the first run without a fault shows the same, and so makes `verify` needless. */
  readonly isVerifiedBy?: ((first: Reference) => boolean) | undefined;
  pairs(plain: Reference, sampler: Sampler): AsyncIterable<Pair>;
  /** The entry, each time with a later one on the same rows. */
  followUps?(): readonly FollowUp[];
  /** Reads that work in its state, and that may query its tables in several calls. */
  readsBeside?(): readonly Entry[];
  /** Reads that a cache serves under keys which the entry changes. */
  cachedReads?(): readonly CachedRead[];
  /** The delivery of a job that the entry has just queued in a paused test. */
  queuedJob?(name: string): Entry;
  twoItems?(): readonly TwoItems[];
  /** A read whose origin has the effect of the entry. */
  read?(plain: Reference): Entry | undefined;
  /** Whether a timer gets its faults with this entry. */
  hasTimer?(timer: Timer, plain: Reference): boolean;
  firstUse?(plain: Reference): Signs;
  /** Absent where the stores of its origin are not rewound. */
  data?(): Promise<Data>;
  /** In those stores. Undefined where they refuse it. */
  addUniqueIndex?(table: string, columns: readonly string[]): Promise<AddedIndex | undefined>;
  /** The entry, each time with an event that another test has sent for a row of the same table. */
  otherEvents?(): readonly Pair[];
}

/** The name of a subject in the coverage, and in the names of its cases. */
export const titleOf = ({ name, scenario }: Subject): string => pathOf(scenario.entries[0])?.title ?? name;

/** Two entries that are worth a race. */
export interface Pair extends Scenario {
  readonly entries: readonly [Entry, Entry];
  readonly names: readonly [string, string];
  /** The name that its cases leave out. Default: that of its first entry. */
  readonly first?: string;
  /** The lanes that are held. */
  readonly held: readonly (0 | 1)[];
  /** The second entry varies the input of the first, so it may take the same locks in another order. */
  readonly isVaried?: true;
  /** Its first entry takes the last of something, so the second is refused after it. */
  readonly isAtLimit?: boolean | undefined;
  /** Its state may be impossible, and it is then left out. */
  readonly isOptional?: boolean;
  /** A reason to leave it out that takes time to find. */
  whyNot?(): Promise<string | undefined>;
}

export interface FollowUp extends Pair {
  /** The state before the second entry, which has the effect of the first. */
  readonly afterFirst?: Origin;
}

export interface CachedRead {
  readonly entry: Entry;
  /** The shapes of those keys. */
  readonly keys: readonly string[];
}

type Send = () => Promise<Reply>;

/** A request, and the read of another item. Both go to one server, since they can only meet in its memory. */
export interface TwoItems {
  readonly name: string;
  /** The name of that read in a finding. */
  readonly subject: string;
  /** Where the held request is itself that read, `held` and `read` are the same function. */
  fresh(): Promise<{ readonly words: Words; readonly held: Send; readonly read: Send; readonly readOther: Send }>;
}

/** The ways in which the first use of an entry has differed from later ones. */
export interface Signs {
  /** Calls that have not come again, or only with another result. */
  readonly calls: readonly TracedCall[];
  /** Tables in which its row differs from later ones, as where the first user becomes the administrator. */
  readonly tables: readonly string[];
  /** The same for the reply of another first use. */
  tablesOf?(reply: Reply): Promise<readonly string[]>;
  /** The read that has followed it, and that may have made some of the calls. */
  readonly read?: Entry | undefined;
}
