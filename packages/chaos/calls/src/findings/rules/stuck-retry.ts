import { linesIn } from '../../instruments/effects/compare.ts';
import { isSent } from '../../instruments/effects/roles.ts';
import { fixOfLastingKey, OUTBOX } from '../fixes.ts';
import type { Occurrence } from '../occurrence.ts';
import type { Diagnosis, Rule } from './rule.ts';

export const everyRetryGets = (status?: number): string => `every retry gets ${status || 'a broken connection'}`;

export const stuckRetry: Rule<'stuck-retry'> = {
  check: 'retry-completes',
  title: ({ who, what }) => `a retry of ${who} never finishes its work on ${what}`,
  sentence: ({ status, subject, refused }) =>
    status === undefined
      ? `the retry was acknowledged without its whole effect on ${subject}`
      : `${refused ? `${refused} has taken effect, its repeat is refused, and ` : ''}${everyRetryGets(status)}`,
  cure: 'Mark a request as seen in the transaction that carries it out, and release its locks on every error path.',
  diagnose,
  ofCommand: ({ who, what, subject }) => ({
    sentence: `no later run finishes the work on ${subject}`,
    title: `${who} never finishes its work on ${what} after a fault`,
    cure: 'Mark a row as done only after its work, and let claims and locks expire. If they do, shorten that time for the test, and state promises.within.',
  }),
  mayHeal: true,
};

function diagnose(occurrence: Occurrence<'stuck-retry'>): Partial<Diagnosis> {
  const { refused, undoneBy, status, mismatch } = occurrence.violation;
  if (refused)
    return {
      cure: 'Send the same parameters with each use of an idempotency key, or look the first result up when its repeat is refused.',
    };
  if (undoneBy && mismatch.missing.some(({ fact }) => isSent(fact)))
    return {
      cure: `${undoneBy} has taken this call back, and its idempotency key still gives the old result. Use a new key after a refund, or keep the charge for the retry.`,
    };
  if (status === undefined && linesIn(mismatch).every(({ fact }) => isSent(fact))) return { cure: OUTBOX };
  return fixOfLastingKey(occurrence) ?? {};
}
