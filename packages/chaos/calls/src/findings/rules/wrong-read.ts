import type { WrongResponse } from '../../cases/violation.ts';
import { operationsOf } from '../occurrence.ts';
import { atEach, atFaultedCall } from '../pieces.ts';
import { traitsOfCall } from '../traits.ts';
import type { Rule } from './rule.ts';

export const wrongRead: Rule<'wrong-read'> = {
  check: 'correct-reads',
  title: ({ who, failure }) => `${who} gives a wrong answer when ${failure}`,
  sentence: describeRead,
  cure: 'Respond with 503 when a query fails. Keep 404 and empty results for a query that has succeeded.',
  traits: (occurrence) => [...operationsOf(occurrence), ...traitsOfCall(occurrence)],
  damage: (occurrence) => atEach(occurrence, atFaultedCall(occurrence)),
};

export function describeRead({ status, content }: WrongResponse): string {
  const remarks = { lacking: ', and without data that is stored', other: ', and with other content' };
  return `the read responds with ${status}${content === undefined ? '' : remarks[content]}`;
}
