import type { Checker } from '../checker.ts';
import { conflictOf } from './conflict.ts';
import { honestReports } from './reports.ts';

/**
 * No honest node votes against its own vote in the same view, also not after a restart.
 *
 * It notarises or finalises one block at most, and never gives up a view that it also finalises. Reads node events
 * `{event: 'vote', value: {kind: 'notarize' | 'nullify' | 'finalize', view, digest}}`.
 */
export function consistentVotes(): Checker {
  return {
    name: 'consistent-votes',
    meaning: 'No honest node votes against its own vote in the same view, also not after a restart.',
    category: 'safety',
    advice:
      'A node did not keep to its own vote. Check the fsync setting of its consensus log, and that it never starts from an old copy of its data. Each vote has to be on disk before it is sent, and be read back at a start.',
    isFinalOnceFailed: true,
    reads: ['vote'],
    check: (history) =>
      conflictOf(honestReports(history, 'vote'), {
        // A voter answers for its own votes only: others may well vote otherwise.
        voter: (report) => report.node,
        contradiction: (first, second, view) =>
          `${first.node} voted to ${first.kind} and to ${second.kind} in view ${view}${first.kind === 'nullify' || second.kind === 'nullify' ? '' : `, for blocks ${first.digest} and ${second.digest}`}`,
        silence: 'no honest node reported a vote',
      }),
  };
}
