import { senders } from '../../cases/violation.ts';
import { fixOfLastingKey } from '../fixes.ts';
import { faultedCallOf, operationsOf } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';
import { everyRetryGets } from './stuck-retry.ts';

export const noRecovery: Rule<'no-recovery'> = {
  check: 'serves-again',
  title: ({ failure }) => `requests keep failing after ${failure}`,
  sentence({ sender, status, exchange }) {
    if (sender === 'retry') return everyRetryGets(status);
    if (status !== undefined) return `afterwards ${senders[sender]} gets ${status || 'no response'}`;
    return `afterwards ${senders[sender]} ${exchange === undefined ? 'lacks part of its effect' : `fails: ${exchange}`}`;
  },
  cure: 'Return pooled connections on every error path, discard broken ones, and reconnect. Never keep a failed set-up, such as a rejected promise. If service returns later, state promises.within.',
  diagnose: (occurrence) => fixOfLastingKey(occurrence) ?? {},
  traits: (occurrence) => [...operationsOf(occurrence), faultedCallOf(occurrence)?.dependency ?? ''],
  damage: (occurrence) => atEach(occurrence, pieceOf(occurrence, { service: faultedCallOf(occurrence)?.dependency })),
  mayHeal: true,
  needsRestart: true,
};
