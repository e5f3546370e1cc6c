import { operationsOf } from '../occurrence.ts';
import type { Rule } from './rule.ts';

export const refusedButDone: Rule<'refused-but-done'> = {
  check: 'all-or-nothing',
  title: ({ who }) => `${who} is refused, and takes effect anyway`,
  sentence: ({ status }) => `the request was refused with ${status}, and has taken effect`,
  cure: 'Respond with 5xx when the outcome of a write is unknown, and repeat it only if it is idempotent.',
  traits: operationsOf,
};
