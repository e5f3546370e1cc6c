import type { SourceFrame } from '@qflow/adapters';
import type { NodeEvent } from '@qflow/checkers';
import type { TracedCall } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import {
  factOf,
  isRead,
  isStored,
  type LinePair,
  linesIn,
  type Mismatch,
  pairsIn,
  subjectsOf,
} from '../instruments/effects/compare.ts';
import type { Fact } from '../instruments/effects/facts.ts';
import type { Line } from '../instruments/effects/masks.ts';
import { isQueried } from '../instruments/effects/roles.ts';
import { isError } from '../instruments/effects/status.ts';
import type { Call } from '../instruments/trace/call.ts';

/** The reason why a violation or a difference is a note. `judge/excuses.ts` has the rule and the words of each. */
export type Excuse =
  | 'row-may-exist'
  | 'stamp'
  | 'log'
  | 'replaced'
  | 'error-path'
  | 'tries'
  | 'version'
  | 'refusal'
  | 'expires'
  | 'next-key'
  | 'unseen-by-reads'
  | 'other-store'
  | 'session'
  | 'overtaken-job'
  | 'second-success'
  | 'gap'
  | 'repeated-message'
  | 'unpaused-job'
  | 'merge'
  | 'later-response'
  | 'unavailable'
  | 'may-be-refusal'
  | 'moved-rows'
  | 'savepoint'
  | 'failed-job'
  | 'lease'
  | 'retry-turned-away'
  | 'lost-message'
  | 'retry'
  | 'several-systems'
  | 'each-process'
  | 'delivery-log'
  | 'no-amount'
  | 'mixed-read'
  | 'unpromised'
  | 'single-use'
  | 'repaired'
  | 'unrepeated'
  | 'no-damage';

/** The differences that fail, and beside them those that are notes. */
export interface Graded extends Mismatch {
  readonly minor: readonly { readonly pair: LinePair; readonly excuse: Excuse }[];
}

export const allPairsIn = (graded: Graded): readonly LinePair[] => [
  ...pairsIn(graded),
  ...graded.minor.map(({ pair }) => pair),
];

/** The difference of a case from the nearest sound outcome. */
export interface Compared {
  readonly subject: string;
  readonly mismatch: Mismatch;
  /** The name of that outcome, such as `A, then B`. */
  readonly comparedWith: string;
}

/** One of the requests of a case. */
export type Sender = 'A' | 'B' | 'request' | 'read' | 'retry' | 'plain';

export const senders: Readonly<Record<Sender, string>> = {
  A: 'A',
  B: 'B',
  request: 'the request',
  read: 'the read',
  retry: 'the retry',
  plain: 'a plain request',
};

/** All that a case has left, whichever part of it a violation is about. */
export interface Effect {
  readonly after: 'race' | 'success' | 'failure';
  /** From the whole request, or from the nearest serial order. */
  readonly differences: Graded;
  /** Of a request that has stopped halfway: from the state without it. */
  readonly left?: Graded;
}

/**
 * @property lost the writes of an acknowledged request that the state of a serial order hides
 * @property returnsRow both callers have got the content of a row that the race deletes
 */
export type SecondSuccess = { isDataRight: boolean; isHarmless: boolean; lost: readonly Fact[]; returnsRow?: boolean };
export type JobState = readonly [field: string, state: string];

type BothAccepted = Compared &
  SecondSuccess & {
    loser: 'A' | 'B';
    isOtherAccepted: boolean;
    expected: number;
    status: number;
    /** Where only noise differs: the judgement of the other data. Ids and damage do not depend on it. */
    besideNoise?: SecondSuccess;
  };

export type FailedStart = Compared & { error?: string | undefined; exchange?: string | undefined };

/** @property left the changes that a failed request has left @property retry the end of a retry that has not healed it */
export type HalfDone = Compared & {
  left: readonly Line[];
  isLeftToJob: boolean;
  retry?: 'stuck-retry' | 'blocked-retry';
  /** No transaction could have joined its steps. */
  spansSystems?: boolean;
  /** A charge that nothing records, or with `undoneBy` a recorded one that was refunded. */
  payment?: { call: string; undoneBy?: string } | undefined;
};

export type WrongResponse = { status: number; content?: 'lacking' | 'other' | undefined };

/** The evidence of each rule, by its name. `findings/rules/` has its words. A status is only quoted, and 0 is a broken connection. */
interface Evidence {
  'blocked-retry': Compared & { status: number };
  'both-accepted': BothAccepted;
  /** `isRefusedInTurn`: one after the other, the second request changes nothing and gets another body. */
  'both-won': Compared & SecondSuccess & { isRefusedInTurn?: boolean };
  'broken-start': FailedStart;
  crash: { exit: NodeEvent; how: string; error?: string | undefined };
  'deleted-twice': BothAccepted;
  doubled: Compared & { repeats: readonly Line[] };
  /** The subject is the job. `raised`: the class of its last exception. `frames` have queued it. */
  'early-job': Compared & { raised: string | undefined; frames: readonly SourceFrame[] };
  'endless-key': object;
  /** `isInBody`: the status is that of a success, as with GraphQL. `lockOrder`: of the statement inside which a deadlock has happened. */
  'error-in-race': {
    sender: Sender;
    status: number;
    isOnPurpose: boolean;
    isInBody?: boolean;
    /** Nothing but its difference from the serial orders tells that this error inside a success is a crash. */
    mayBeRefusal?: boolean;
    lockOrder?: 'given' | 'stored';
  };
  'event-order': Compared;
  'failed-first-use': { sender: Sender; status: number };
  /** `left`: the work that a job has done before it ended as failed. */
  'failed-job': Compared & { left: readonly Line[] };
  'foreign-read': object;
  'gave-up': { failure: Violation };
  'half-done': HalfDone;
  'half-done-across-systems': HalfDone;
  hang: { sender: Sender };
  'held-lock': object;
  incomplete: Compared;
  invariant: { summary: string };
  'late-job': Compared;
  'lost-files': { files: readonly string[] };
  /** `stuckAt`: the fields in which its read shows a state that sound runs only pass through. */
  'lost-job': Compared & { stuckAt?: readonly JobState[] };
  'lost-message': Compared;
  'minor-difference': Compared & { excuse: Excuse };
  'misleading-response': { sender: Sender; status: number; content?: 'other' | undefined };
  'mixed-read': Compared;
  'no-recovery': { sender: Sender; status?: number; exchange?: string };
  /** `isMerge`: both requests change one row, each in other columns, and the row keeps all these changes. */
  'no-serial-order': Compared & { isMerge?: boolean };
  'open-transaction': { last: TracedCall };
  'overlapping-jobs': Compared;
  'paused-timer': { lacking: TracedCall };
  /** `waiting` requests each hold a connection to the subject, and wait for another to send `second`. */
  'pool-deadlock': { waiting: number; second?: Call | undefined };
  /** The file does not say that the sender of `endpoint` repeats it. */
  'possible-redelivery': Compared & { endpoint: string };
  'racing-starts': FailedStart;
  redelivery: Compared;
  'refused-but-done': Compared & { status: number };
  /** One run of `command` has put the state of `failure` right. */
  'repaired-by-command': { failure: Violation; command: string };
  'repeated-message': Compared & { repeats: readonly Line[] };
  'repeated-run': Compared & { repeats: readonly Line[] };
  'response-in-race': Compared;
  'single-use-command': FailedStart;
  /** `eviction` has changed the cache before the commit. */
  'stale-read': Compared & { after: 'race' | 'success' | 'failure'; eviction?: Call | undefined };
  /** `reads` go to a replica after the request's own write. `failure`: its status, unless it was acknowledged. */
  'stale-replica': Compared & { reads: readonly Call[]; failure: number | undefined };
  /** `stalled` is the first call of another request or its job that waits for the unanswered one. */
  'stalled-work': { stalled: TracedCall };
  /** Without a status, the retry was acknowledged. `leftover` is the warning about the state before it. */
  'stuck-retry': Compared & {
    status?: number;
    leftover?: Violation;
    refused?: string;
    undoneBy?: string | undefined;
  };
  /** `hasLease`: the timer has left a key that expires, or a time in the future. */
  'stuck-timer': { lacking: TracedCall; hasLease?: boolean };
  /** `hasWrongNumber`: a number is neither that before the write, nor that after it. */
  'torn-read': Compared & { hasWrongNumber?: boolean };
  unrepeated: { failure: Violation; attempts: number };
  /** `source`: the table whose rows refer to the locked ones. */
  'unsorted-locks': { lock: Call; source: string };
  'unsorted-statement': { statement: Call };
  'vanishing-item': object;
  'wrong-read': Compared & WrongResponse;
}

export type RuleName = keyof Evidence;

/** One rule that an attempt has broken, with its evidence. */
export type Violation<Name extends RuleName = RuleName> = {
  [Rule in Name]: Readonly<Evidence[Rule]> &
    Partial<Compared> & {
      readonly rule: Rule;
      /** The tables, the node or the request that it is about. */
      readonly subject: string;
      /** The excuse that its record has given it. Others follow from the violation alone, so ask `excuseOf`. */
      readonly excuse?: Excuse | undefined;
      /** It showed only after the client's retry, or in a later read. */
      readonly when?: 'retried' | 'afterwards';
      readonly effect?: Effect | undefined;
      /** A recorded read that fails over the effect, beyond those that are compared. */
      readonly brokenRead?: { readonly name: string; readonly status: number };
      /** Without that read it would have been a note. */
      readonly isRaisedByRead?: boolean;
      /** The change that the tool has made before the case, as in `with dishes.portions set to 2`. */
      readonly change?: string;
      /** The tool has deleted a row of this table before the case, and nothing shows that the application can lack that row. */
      readonly withoutRowOf?: string;
      /** In one process the requests of its race wait for each other. */
      readonly needsTwoProcesses?: boolean;
    };
}[Name];

export const causeOf = ({ rule, subject }: Violation): string => `${rule}: ${subject}`;

export const compared = (mismatch: Mismatch, comparedWith = 'without a fault'): Compared => ({
  subject: subjectsOf(mismatch),
  mismatch,
  comparedWith,
});

export const withEffect = (effect: Effect, violations: readonly Violation[]): readonly Violation[] =>
  violations.map((violation) => ({ ...violation, effect }));

/** The rows in which an effect differs from the nearest sound state. */
export const storedDifferences = ({ effect }: Violation): readonly LinePair[] =>
  effect === undefined ? [] : allPairsIn(effect.left ?? effect.differences).filter(isStored);

export function brokenReadIn({ brokenRead, effect }: Violation): Violation['brokenRead'] {
  const failed = effect?.differences.extra.find(
    (line) => isError(line.fact.status) && effect.left?.extra.includes(line) !== false,
  );
  return brokenRead ?? (failed && { name: failed.fact.subject, status: failed.fact.status!.code });
}

/** Whether stored data that differs makes a read fail. */
export const breaksRead = (violation: Violation): boolean =>
  brokenReadIn(violation) !== undefined && storedDifferences(violation).length > 0;

/** Where only reads differ without an excuse: the excused rows that they have queried. Those reads are right, and the rows are not. */
export function shownByReads(violation: Violation): readonly LinePair[] {
  const lines = violation.mismatch === undefined ? [] : linesIn(violation.mismatch);
  const isShown = (fact: Fact): boolean => !traitsOf(fact.store!.protocol).usuallyCaches && isQueried(fact, lines);
  return lines.every(isRead) ? storedDifferences(violation).filter((pair) => isShown(factOf(pair))) : [];
}
