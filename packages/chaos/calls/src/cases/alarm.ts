import type { NodeEvent } from '@qflow/checkers';
import type { TracedCall } from '@qflow/core';
import { type Mismatch, mismatchOf, subjectsOf } from '../effects/compare.ts';
import { groupsOf } from '../effects/facts.ts';
import type { Excuse, Graded } from '../effects/grader.ts';
import type { Line } from '../effects/masks.ts';

/** The difference of a case from the nearest sound outcome. */
export interface Compared {
  readonly subject: string;
  readonly mismatch: Mismatch;
  /** The name of that outcome, such as `A, then B`. */
  readonly comparedWith: string;
}

/** One of the requests of a case. */
export type Sender = 'A' | 'B' | 'request' | 'read' | 'retry' | 'plain';

/** @property left the changes that a failed request has left */
type HalfDone = Compared & { left: readonly Line[]; isLeftToJob: boolean };
type FailedStart = Compared & { error?: string | undefined; exchange?: string | undefined };

/** The evidence of each rule. A status is only quoted, and 0 is a broken connection. */
interface Evidence {
  'both-accepted': Compared & { loser: 'A' | 'B'; isOtherAccepted: boolean; expected: number; status: number };
  'both-won': Compared;
  'no-serial-order': Compared;
  'stale-read': Compared & { after: 'race' | 'success' | 'failure' };
  'overlapping-jobs': Compared;
  'foreign-read': object;
  'stuck-timer': { lacking: TracedCall };
  'paused-timer': { lacking: TracedCall };
  'vanishing-item': object;
  'wrong-read': Compared & { status: number; content?: 'lacking' | 'other' | undefined };
  incomplete: Compared;
  'lost-job': Compared;
  'lost-files': { files: readonly string[] };
  'half-done': HalfDone;
  'half-done-across-systems': HalfDone;
  'refused-but-done': Compared & { status: number };
  doubled: Compared & { repeats: readonly Line[] };
  'repeated-message': Compared & { repeats: readonly Line[] };
  /** Without a status, the retry was acknowledged. */
  'stuck-retry': Compared & { status?: number };
  'blocked-retry': Compared & { status: number };
  invariant: { summary: string };
  'open-transaction': { last: TracedCall };
  'held-lock': object;
  'endless-key': object;
  hang: { sender: Sender };
  'no-recovery': { sender: Sender; status?: number; exchange?: string };
  crash: { exit: NodeEvent; how: string };
  'broken-start': FailedStart;
  'racing-starts': FailedStart;
  'failed-first-use': { sender: Sender; status: number };
  'single-use-command': FailedStart;
  'late-job': Compared;
  'minor-difference': Compared & { excuse: Excuse };
  'error-in-race': { sender: Sender; status: number; isOnPurpose: boolean };
  'response-in-race': Compared;
  'misleading-response': { sender: Sender; status: number; content?: 'other' | undefined };
  'gave-up': { failure: Alarm };
  unrepeated: { failure: Alarm; attempts: number };
}

export type RuleName = keyof Evidence;

/** One rule that an attempt has broken, with its evidence. `wording.ts` makes the sentence. */
export type Alarm<Name extends RuleName = RuleName> = {
  [Rule in Name]: Readonly<Evidence[Rule]> &
    Partial<Compared> & {
      readonly rule: Rule;
      /** The tables, the node or the request that it is about. */
      readonly subject: string;
      /** It showed only after the client's retry, or in a later read. */
      readonly when?: 'retried' | 'afterwards';
    };
}[Name];

export const causeOf = ({ rule, subject }: Alarm): string => `${rule}: ${subject}`;

export const compared = (mismatch: Mismatch, comparedWith = 'without a fault'): Compared => ({
  subject: subjectsOf(mismatch),
  mismatch,
  comparedWith,
});

export const minorAlarm = (excuse: Excuse, mismatch: Mismatch, comparedWith?: string): Alarm => ({
  rule: 'minor-difference',
  excuse,
  ...compared(mismatch, comparedWith),
});

/** One warning for each excuse. */
export const minorIn = ({ minor }: Graded, comparedWith?: string): readonly Alarm[] =>
  groupsOf(minor, ({ excuse }) => excuse).map((group) =>
    minorAlarm(group[0]!.excuse, mismatchOf(group.map(({ pair }) => pair)), comparedWith),
  );
