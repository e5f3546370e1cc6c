import { withoutNumber } from '@qflow/core';
import { subjectsOf } from '../../instruments/effects/compare.ts';
import { pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const racingStarts: Rule<'racing-starts'> = {
  check: 'starts-together',
  title: () => 'two instances cannot make their first start at once',
  sentence: ({ error, exchange, mismatch }) =>
    error ??
    (exchange === undefined
      ? `no serial order leaves this state of ${subjectsOf(mismatch)}`
      : `afterwards a request fails: ${exchange}`),
  cure: 'Take a lock in the store, such as an advisory lock, before the first look at the schema or the data. IF NOT EXISTS alone does not exclude another instance.',
  // One missing lock shows at many calls.
  traits: ({ violation }) => [withoutNumber(violation.subject), violation.error === undefined ? 'state' : 'exit'],
  damage: (occurrence) => [
    {
      ...pieceOf(occurrence, { service: withoutNumber(occurrence.violation.subject) }),
      kind: occurrence.violation.error === undefined ? 'wrong state of start' : 'failed start',
    },
  ],
};
