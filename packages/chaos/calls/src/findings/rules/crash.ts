import type { NodeEvent } from '@qflow/checkers';
import { withoutNumber } from '@qflow/core';
import { faultedCallOf, operationsOf } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

declare module '../../cases/violation.ts' {
  interface Evidence {
    crash: { exit: NodeEvent; how: string; error?: string | undefined };
  }
}

export const crash: Rule<'crash'> = {
  check: 'lives',
  consequence: 'crash',
  title: ({ failure }) => `a process exits when ${failure}`,
  sentence: ({ exit, how }) => `${exit.node} exited by itself: ${how}`,
  cure: 'Handle the error that the log shows. If the process exits on purpose and a supervisor restarts it, add "lives" to "accept".',
  // A driver throws the same error in any request where its connection has no listener for errors.
  cause: (sighting) => faultedCallOf(sighting) && sighting.alarm.error,
  traits: (sighting) => [
    ...operationsOf(sighting),
    withoutNumber(sighting.alarm.subject),
    faultedCallOf(sighting)?.dependency ?? '',
  ],
  damage: (sighting) =>
    atEach(sighting, {
      ...pieceOf(sighting, { service: faultedCallOf(sighting)?.dependency }),
      kind: `crash of ${withoutNumber(sighting.alarm.subject)}`,
    }),
};
