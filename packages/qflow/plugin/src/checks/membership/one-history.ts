import { type Checker, type Evidence, fail, inconclusive, isNodeEvent, type NodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';

/** Reads node events `epoch-begun` `{epoch, digest}` and `halted` `{reason}`. */
export function oneHistory(): Checker {
  return {
    name: 'one-history',
    meaning: 'Honest nodes go from epoch to epoch by the same blocks, and none is stopped by another history.',
    category: 'safety',
    isFinalOnceFailed: true,
    reads: ['epoch-begun', 'halted'],

    check({ events }) {
      const said = events.filter(isNodeEvent).filter(({ honest }) => honest);
      const halted = said.find(({ event }) => event === 'halted');
      if (halted !== undefined) {
        return fail(`${halted.node} has stopped for good: ${field(halted, 'reason')}`, [{ ...halted }]);
      }
      const begun = new Map<unknown, NodeEvent>();
      const counts = new Map<unknown, number>();
      for (const event of said.filter((one) => one.event === 'epoch-begun')) {
        const epoch = field(event, 'epoch');
        const first = begun.get(epoch) ?? event;
        begun.set(epoch, first);
        counts.set(epoch, (counts.get(epoch) ?? 0) + 1);
        if (field(event, 'digest') !== field(first, 'digest')) {
          return fail(`${first.node} and ${event.node} begin epoch ${epoch} after different blocks`, [
            { ...first },
            { ...event },
          ]);
        }
      }
      const evidence = [...counts].map(([epoch, nodes]): Evidence => ({ epoch: Number(epoch), nodes }));
      return evidence.length > 0 ? pass(evidence) : inconclusive('no epoch ended');
    },
  };
}
