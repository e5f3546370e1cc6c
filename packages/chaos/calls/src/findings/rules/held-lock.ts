import { operationsOf } from '../occurrence.ts';
import type { Rule } from './rule.ts';

export const heldLock: Rule<'held-lock'> = {
  check: 'no-leaks',
  consequence: 'leftover',
  title: ({ who }) => `${who} never releases a lock`,
  sentence: () => 'an advisory lock is never released',
  cure: 'Take the lock for the transaction only (pg_advisory_xact_lock), or release it on every path.',
  traits: (occurrence) => [...operationsOf(occurrence), occurrence.violation.subject],
  needsRestart: true,
};
