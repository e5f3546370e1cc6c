import { subjectsOf } from '../../effects/compare.ts';
import type { Compared } from '../alarm.ts';
import type { Rule } from './rule.ts';

declare module '../alarm.ts' {
  interface Evidence {
    'event-order': Compared;
  }
}

export const eventOrder: Rule<'event-order'> = {
  check: 'across-systems',
  consequence: 'minor',
  title: ({ who, what }) => `the order of two events for ${who} decides on ${what}`,
  sentence: ({ mismatch }) => `the two leave another state of ${subjectsOf(mismatch)} than in their usual order`,
  cure: 'Senders promise no order. Compare the time or the version of an event with the stored one, or fetch the present state.',
  isOfData: true,
};
