import { subjectsOf } from '../../instruments/effects/compare.ts';
import type { Rule } from './rule.ts';

export const eventOrder: Rule<'event-order'> = {
  check: 'across-systems',
  title: ({ who, what }) => `the order of two events for ${who} decides on ${what}`,
  sentence: ({ mismatch }) => `the two leave another state of ${subjectsOf(mismatch)} than in their usual order`,
  cure: 'Senders promise no order. Compare the time or the version of an event with the stored one, or fetch the present state.',
};
