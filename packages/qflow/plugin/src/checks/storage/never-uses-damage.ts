import { type Checker, type FaultEvent, fail, inconclusive, isFaultEvent, isNodeEvent, pass } from '@qflow/checkers';

/**
 * What it had acknowledged may be gone. Reads the fault events `disks.flip`, `disks.wipe` and `processes.restart` (a start
 * that succeeded) with `{node}`, and the node events `log-set-aside`, `started`, `finalized` and `vote`.
 */
export function neverUsesDamage(): Checker {
  return {
    name: 'never-uses-damage',
    meaning:
      'A node never goes on over a damaged log without a word: it refuses to start, or reports the damage first.',
    category: 'safety',
    reads: ['log-set-aside', 'started', 'finalized', 'vote'],

    check({ events }) {
      const damaged = new Map<unknown, FaultEvent>();
      const started = new Map<unknown, FaultEvent>();
      let flips = 0;

      for (const event of [...events].sort((one, other) => one.time - other.time)) {
        if (isFaultEvent(event)) {
          const node = nodeOf(event);
          if (event.f === 'disks.flip') {
            flips += 1;
            damaged.set(node, event);
          }
          if (event.f === 'disks.wipe') damaged.delete(node);
          if (event.f === 'processes.restart' && damaged.has(node)) started.set(node, event);
        } else if (isNodeEvent(event)) {
          const flip = damaged.get(event.node);
          if (event.event === 'log-set-aside') damaged.delete(event.node);
          if (flip !== undefined && ['started', 'finalized', 'vote'].includes(event.event)) {
            return fail(`${event.node} went on over a log with a flipped bit`, [{ ...flip }, { ...event }]);
          }
        }
      }
      for (const [node, flip] of damaged) {
        const start = started.get(node);
        if (start !== undefined && start.time > flip.time) {
          return fail(`${node} started over a log with a flipped bit`, [{ ...flip }, { ...start }]);
        }
      }
      return flips > 0 ? pass() : inconclusive('no log was damaged');
    },
  };
}

const nodeOf = ({ value }: FaultEvent): unknown =>
  typeof value === 'object' && value !== null && 'node' in value ? value.node : undefined;
