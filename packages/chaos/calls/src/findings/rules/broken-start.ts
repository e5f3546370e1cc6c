import { withoutNumber } from '@qflow/core';
import type { FailedStart } from '../../cases/violation.ts';
import { subjectsOf } from '../../instruments/effects/compare.ts';
import { atFaultedCall } from '../pieces.ts';
import { traitsOfCall } from '../traits.ts';
import type { Rule } from './rule.ts';

export const brokenStart: Rule<'broken-start'> = {
  check: 'start-resumes',
  title: ({ failure }) => `a first start cannot resume when ${failure}`,
  sentence: describeSecondStart,
  cure: 'Commit each migration together with its record, or make each statement safe to repeat, as with IF NOT EXISTS.',
  traits: (occurrence) => [withoutNumber(occurrence.violation.subject), ...traitsOfCall(occurrence)],
  damage: (occurrence) => [atFaultedCall(occurrence)],
};

export function describeSecondStart({ error, exchange, mismatch }: FailedStart): string {
  if (error !== undefined) return `the second attempt fails: ${error}`;
  if (exchange !== undefined) return `after the second attempt a request fails: ${exchange}`;
  return `the second attempt leaves another state of ${subjectsOf(mismatch)}`;
}
