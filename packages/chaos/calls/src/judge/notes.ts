import { groupsOf } from '@qflow/core';
import { compared, type Excuse, type Graded, type Violation } from '../cases/violation.ts';
import { type Mismatch, mismatchOf } from '../instruments/effects/compare.ts';

/** The note about some differences that have this excuse. */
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
