import type { Rule } from './rule.ts';

export const unrepeated: Rule<'unrepeated'> = {
  check: 'same-outcome',
  title: ({ race }) => `${race} failed once, and not again`,
  sentence: ({ failure, attempts }, sentenceOf) => `in one of ${attempts} attempts, ${sentenceOf(failure)}`,
  cure: 'Run the case again with --case. If the difference is harmless, add its column to "ignore".',
  traits: (occurrence, idOf) => [idOf({ ...occurrence, violation: occurrence.violation.failure })],
};
