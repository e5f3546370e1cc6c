import { missingIn } from '../../instruments/effects/compare.ts';
import { OUTBOX } from '../fixes.ts';
import type { Rule } from './rule.ts';

export const lostMessage: Rule<'lost-message'> = {
  check: 'across-systems',
  title: ({ who, what }) => `${who} reports success without its call of ${what}`,
  sentence: ({ mismatch }) => `the request was acknowledged and is stored, but ${missingIn(mismatch)} is never called`,
  cure: OUTBOX,
  ofCommand: ({ who, what, subject }) => ({
    sentence: `the work counts as done, and no later run calls ${subject}`,
    title: `${who} loses its call of ${what} after a fault`,
    cure: 'If a repeat does less harm than a loss, mark the row only after the call.',
  }),
};
