import { fixOfLastingKey } from '../fixes.ts';
import type { Rule } from './rule.ts';
import { everyRetryGets } from './stuck-retry.ts';

export const blockedRetry: Rule<'blocked-retry'> = {
  check: 'clean-responses',
  title: ({ who }) => `a retry of ${who} is turned away`,
  sentence: ({ status }) => everyRetryGets(status),
  cure: 'Release the lock on every error path, and respond to a repeat as to the first request.',
  diagnose: (occurrence) => fixOfLastingKey(occurrence) ?? {},
  ofCommand: ({ who, subject }) => ({
    sentence: `the next runs leave the work on ${subject} undone, while a lock or a date of that run has not expired`,
    title: `${who} puts its work off after a fault`,
    cure: 'To test the run after that time, shorten it, and state promises.within.',
  }),
};
