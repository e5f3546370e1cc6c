import { type Checker, type Evidence, fail, inconclusive, isFaultEvent, isNodeEvent, pass } from '@qflow/checkers';

/** Reads the node events `pressure` with `{level, resource}`; and that harm was proved. */
export function warnsFirst(): Checker {
  return {
    name: 'warns-first',
    meaning: 'A node that runs out of something reports that it is degraded before it refuses work.',
    category: 'safety',
    reads: ['pressure'],

    check({ events }) {
      if (!events.some((event) => isFaultEvent(event) && event.phase === 'proved'))
        return inconclusive('no fault was injected');
      const levels = new Map<string, string>();
      const warned: Evidence[] = [];
      for (const event of events.filter(isNodeEvent).filter((one) => one.event === 'pressure')) {
        const { level, resource } = event.value as { readonly level: string; readonly resource: string | null };
        const before = levels.get(event.node) ?? 'low';
        if (level === 'overloaded' && before === 'low') {
          return fail(`${event.node} refused work for want of ${resource}, and had not said that it was degraded`, [
            { ...event },
          ]);
        }
        if (level === 'degraded' && before === 'low') warned.push({ node: event.node, resource });
        levels.set(event.node, level);
      }
      return warned.length > 0 ? pass(warned) : inconclusive('no node ran out of anything');
    },
  };
}
