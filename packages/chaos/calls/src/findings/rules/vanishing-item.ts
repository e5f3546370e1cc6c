import type { Rule } from './rule.ts';

export const vanishingItem: Rule<'vanishing-item'> = {
  check: 'correct-reads',
  title: ({ race }) => `an item vanishes for a moment in ${race}`,
  sentence: () => 'the read got 404 for an item that exists before and after',
  cure: 'Update the item in place, or replace it within one transaction.',
};
