import { operationsOf } from '../occurrence.ts';
import type { Rule } from './rule.ts';

export const heldLock: Rule<'held-lock'> = {
  check: 'no-leaks',
  title: ({ who }) => `${who} never releases a lock`,
  sentence: () => 'an advisory lock is never released',
  cure: 'Release the lock on every path. In PostgreSQL, pg_advisory_xact_lock ends with its transaction.',
  traits: (occurrence) => [...operationsOf(occurrence), occurrence.violation.subject],
  needsRestart: true,
};
