import { groupsOf } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import {
  factOf,
  isRead,
  isStored,
  type LinePair,
  linesIn,
  type Mismatch,
  mismatchOf,
  subjectsOf,
} from '../instruments/effects/compare.ts';
import type { Fact } from '../instruments/effects/facts.ts';
import { allPairsIn, type Excuse, type Graded, isQueried } from '../instruments/effects/grader.ts';
import { isError } from '../instruments/effects/status.ts';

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

/** @property lost the writes of an acknowledged request that the state of a serial order hides */
export type SecondSuccess = { isDataRight: boolean; isHarmless: boolean; lost: readonly Fact[] };
export type JobState = readonly [field: string, state: string];

/** The evidence of each rule, by its name. A status is only quoted, and 0 is a broken connection. */
// biome-ignore lint/suspicious/noEmptyInterface: each file of `rules/` adds its own member
export interface Evidence {}

export type RuleName = keyof Evidence;

/** One rule that an attempt has broken, with its evidence. */
export type Violation<Name extends RuleName = RuleName> = {
  [Rule in Name]: Readonly<Evidence[Rule]> &
    Partial<Compared> & {
      readonly rule: Rule;
      /** The tables, the node or the request that it is about. */
      readonly subject: string;
      /** It showed only after the client's retry, or in a later read. */
      readonly when?: 'retried' | 'afterwards';
      readonly effect?: Effect | undefined;
      /** A recorded read that fails over the effect, beyond those that are compared. */
      readonly brokenRead?: { readonly name: string; readonly status: number };
      /** Without that read it would have been a note. */
      readonly isRaisedByRead?: boolean;
    };
}[Name];

export const causeOf = ({ rule, subject }: Violation): string => `${rule}: ${subject}`;

export const compared = (mismatch: Mismatch, comparedWith = 'without a fault'): Compared => ({
  subject: subjectsOf(mismatch),
  mismatch,
  comparedWith,
});

export const minorViolation = (excuse: Excuse, mismatch: Mismatch, comparedWith?: string): Violation => ({
  rule: 'minor-difference',
  excuse,
  ...compared(mismatch, comparedWith),
});

/** One note for each excuse. */
export const minorIn = ({ minor }: Graded, comparedWith?: string): readonly Violation[] =>
  groupsOf(minor, ({ excuse }) => excuse).map((group) =>
    minorViolation(group[0].excuse, mismatchOf(group.map(({ pair }) => pair)), comparedWith),
  );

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

/** Where only reads differ without an excuse: the excused rows that they have queried. Those reads are right, and the rows are not. */
export function shownByReads(violation: Violation): readonly LinePair[] {
  const lines = violation.mismatch === undefined ? [] : linesIn(violation.mismatch);
  const isShown = (fact: Fact): boolean => !traitsOf(fact.store!.protocol).usuallyCaches && isQueried(fact, lines);
  return lines.every(isRead) ? storedDifferences(violation).filter((pair) => isShown(factOf(pair))) : [];
}
