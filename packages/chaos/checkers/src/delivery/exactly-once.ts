import { fieldOf, numberOf } from '../agreement/reports.ts';
import type { Checker } from '../checker.ts';
import { isNodeEvent, type NodeEvent } from '../history/history.ts';
import { fail, inconclusive, pass } from '../verdict.ts';

export interface ExactlyOnceOptions {
  /** Name of the node events that report an effect; `applied` by default. */
  readonly event?: string;
}

/**
 * No effect takes place twice.
 *
 * Each node reports an effect (`value.id`) at one height only, once, and all nodes at the same. A node that replays
 * its log after a restart (event `started`) may report the same effect at the same height again.
 */
export function exactlyOnce({ event = 'applied' }: ExactlyOnceOptions = {}): Checker {
  return {
    name: 'exactly-once',
    meaning: 'No effect takes place twice.',
    category: 'safety',
    advice:
      'A request took effect more than once. Check the retries of clients and proxies, and the settings for idempotence or deduplication. Each request needs an identifier that is stored durably with its effect, so that a repeat gets the first response.',
    isFinalOnceFailed: true,
    reads: [event],

    check(history) {
      const firstOf = new Map<string, NodeEvent>();
      /** By node, what it has reported since it started. */
      const reported = new Map<string, Set<string>>();
      for (const report of history.events.filter(isNodeEvent).filter(({ honest }) => honest)) {
        if (report.event === 'started') reported.delete(report.node);
        if (report.event !== event) continue;
        const id = fieldOf(report, 'id');
        if (id === undefined) continue;
        const name = JSON.stringify(id);
        const first = firstOf.get(name);
        const own = reported.get(report.node) ?? new Set();
        if (first !== undefined && own.has(name) && numberOf(first, 'height') === numberOf(report, 'height')) {
          return fail(`${name} took effect twice at height ${numberOf(report, 'height')}`, [
            { ...first },
            { ...report },
          ]);
        }
        reported.set(report.node, own.add(name));
        if (first === undefined) {
          firstOf.set(name, report);
          continue;
        }
        const heights = [numberOf(first, 'height'), numberOf(report, 'height')] as const;
        if (heights[0] !== heights[1]) {
          return fail(`${name} took effect at height ${heights[0]} and again at height ${heights[1]}`, [
            { ...first },
            { ...report },
          ]);
        }
      }
      return firstOf.size > 0 ? pass([{ effects: firstOf.size }]) : inconclusive(`no honest node reported "${event}"`);
    },
  };
}
