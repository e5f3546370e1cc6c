import { withoutNumber } from '@qflow/core';
import { faultedCallOf, operationsOf } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const crash: Rule<'crash'> = {
  check: 'lives',
  title: ({ failure }) => `a process exits when ${failure}`,
  sentence: ({ exit, how }) => `${exit.node} exited by itself: ${how}`,
  cure: 'Handle the error that the log shows. If the process exits on purpose and a supervisor restarts it, add "lives" to "accept".',
  // A driver throws the same error in any request where its connection has no listener for errors.
  cause: (occurrence) => faultedCallOf(occurrence) && occurrence.violation.error,
  traits: (occurrence) => [
    ...operationsOf(occurrence),
    withoutNumber(occurrence.violation.subject),
    faultedCallOf(occurrence)?.dependency ?? '',
  ],
  damage: (occurrence) =>
    atEach(occurrence, {
      ...pieceOf(occurrence, { service: faultedCallOf(occurrence)?.dependency }),
      kind: `crash of ${withoutNumber(occurrence.violation.subject)}`,
    }),
};
