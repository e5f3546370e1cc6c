import type { Checker } from '../checker.ts';
import type { NodeEvent } from '../history/history.ts';
import { fail, inconclusive, pass } from '../verdict.ts';
import { honestReports, numberOf, textOf } from './reports.ts';

/**
 * No two honest nodes make different blocks final at one height, or reach different states from one block.
 *
 * Each epoch has heights of its own, where nodes tell of epochs. None halts because a quorum certified two chains, which is the same disagreement, noticed before it was acted on.
 * Reads node events `{event: 'finalized', value: {height, view, digest, stateRoot}}` and `{event: 'halted', value:
 * {reason}}`.
 */
export function agreement(): Checker {
  return {
    name: 'agreement',
    meaning: 'No two honest nodes make different blocks final at one height, or reach different states from one block.',
    category: 'safety',
    advice:
      'The nodes did not agree on one history. Check that all have the same members, quorum size and version, and that no two share a key. The events before the evidence show the certificates that each had seen when it decided.',
    isFinalOnceFailed: true,
    reads: ['finalized'],

    check(history) {
      const reports = honestReports(history, 'finalized');
      const firstAt = new Map<string, NodeEvent>();

      for (const report of reports) {
        const height = numberOf(report, 'height');
        const digest = textOf(report, 'digest');
        if (height === undefined || digest === undefined) continue;

        const place = `${numberOf(report, 'epoch') ?? ''} ${height}`;
        const first = firstAt.get(place) ?? report;
        firstAt.set(place, first);
        const evidence = [{ ...first }, { ...report }];
        const both = (name: string): string => `${textOf(first, name)} and ${textOf(report, name)}`;
        if (digest !== textOf(first, 'digest')) {
          return fail(
            `${first.node} and ${report.node} finalised different blocks at height ${height}: ${both('digest')}`,
            evidence,
          );
        }
        if (textOf(report, 'stateRoot') !== textOf(first, 'stateRoot')) {
          return fail(
            `${first.node} and ${report.node} hold different states at height ${height}, after the same block: roots ${both('stateRoot')}`,
            evidence,
          );
        }
      }

      const [halted] = honestReports(history, 'halted');
      if (halted !== undefined) {
        return fail(`${halted.node} halted: ${textOf(halted, 'reason') ?? 'no reason given'}`, [{ ...halted }]);
      }

      const unreadable = reports.find(
        (report) => numberOf(report, 'height') === undefined || textOf(report, 'digest') === undefined,
      );
      if (unreadable !== undefined) {
        return inconclusive(`event ${unreadable.index} of ${unreadable.node} names no height or no digest`);
      }
      // A silent cluster agrees on everything: that proves nothing.
      return firstAt.size > 0 ? pass() : inconclusive('no honest node reported a finalised block');
    },
  };
}
