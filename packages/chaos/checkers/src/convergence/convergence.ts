import { fieldOf, textOf } from '../agreement/reports.ts';
import type { Checker } from '../checker.ts';
import { isNodeEvent, type NodeEvent } from '../history/history.ts';
import { fail, inconclusive, pass } from '../verdict.ts';

/**
 * Nodes that took in the same updates are in the same state, and in the end all have taken in the same.
 *
 * Strong eventual consistency (Shapiro et al., "Conflict-free Replicated Data Types", 2011). Reads node events
 * `{event: 'replica', value: {document, delivered, digest}}`, where `delivered` names the set of updates taken in (a
 * version vector or a hash of it) and `digest` the state.
 */
export function convergence(): Checker {
  return {
    name: 'convergence',
    meaning: 'Nodes that took in the same updates are in the same state, and in the end all have taken in the same.',
    category: 'safety',
    advice:
      'The replicas did not converge. Check the interval of anti-entropy, and that all nodes resolve conflicts by the same rule. A merge has to give the same state for any order of the updates.',
    reads: ['replica'],

    check(history) {
      const byDelivered = new Map<string, NodeEvent>();
      const last = new Map<string, Map<string, NodeEvent>>();
      for (const report of history.events.filter(isNodeEvent)) {
        if (report.event !== 'replica') continue;
        const document = fieldOf(report, 'document') ?? '';
        // Nobody knows how a node stands whose last word may be a lie.
        if (!report.honest) {
          last.get(JSON.stringify(document))?.delete(report.node);
          continue;
        }
        const delivered = fieldOf(report, 'delivered');
        const digest = textOf(report, 'digest');
        if (delivered === undefined || digest === undefined) continue;

        const place = JSON.stringify([document, delivered]);
        const first = byDelivered.get(place) ?? report;
        byDelivered.set(place, first);
        if (textOf(first, 'digest') !== digest) {
          return fail(
            `${first.node} and ${report.node} took in the same updates of ${JSON.stringify(document)} and differ`,
            [{ ...first }, { ...report }],
          );
        }
        const ofDocument = last.get(JSON.stringify(document)) ?? new Map<string, NodeEvent>();
        last.set(JSON.stringify(document), ofDocument.set(report.node, report));
      }

      for (const [document, ofDocument] of last) {
        const [one, ...others] = ofDocument.values();
        const other = others.find((report) => textOf(report, 'digest') !== textOf(one!, 'digest'));
        if (other !== undefined) {
          return fail(`${one!.node} and ${other.node} end with different states of ${document}`, [
            { ...one },
            { ...other },
          ]);
        }
      }
      const compared = [...last.values()].filter((ofDocument) => ofDocument.size > 1).length;
      return compared > 0
        ? pass([{ documents: compared }])
        : inconclusive('no two replicas of a document reported a state');
    },
  };
}
