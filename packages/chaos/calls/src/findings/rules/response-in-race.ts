import type { Rule } from './rule.ts';

export const responseInRace: Rule<'response-in-race'> = {
  check: 'clean-responses',
  title: ({ race }) => `${race} gives responses that no serial order gives`,
  sentence: () => 'the stored data is right, and no serial order gives these responses',
  cure: 'If clients rely on this value, take it from the write itself, as with RETURNING.',
};
