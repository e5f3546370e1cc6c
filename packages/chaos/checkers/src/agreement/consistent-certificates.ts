import type { Checker } from '../checker.ts';
import { conflictOf } from './conflict.ts';
import { honestReports } from './reports.ts';

/**
 * No two certificates of one view contradict each other.
 *
 * One block at most is notarised or finalised in it, and a view that is finalised was not given up by a quorum. Reads
 * node events `{event: 'certificate', value: {kind: 'notarize' | 'nullify' | 'finalize', view, digest}}`.
 */
export function consistentCertificates(): Checker {
  return {
    name: 'consistent-certificates',
    meaning: 'No two certificates of one view contradict each other.',
    category: 'safety',
    advice:
      'Two quorums certified contradicting values, so some node voted for both. Check the quorum size and the list of members on every node, and that no two processes share a key.',
    isFinalOnceFailed: true,
    reads: ['certificate'],
    check: (history) =>
      conflictOf(honestReports(history, 'certificate'), {
        voter: () => '',
        contradiction: (first, second, view) =>
          `view ${view} has a certificate to ${first.kind} at ${first.node} and one to ${second.kind} at ${second.node}`,
        silence: 'no honest node reported a certificate',
      }),
  };
}
