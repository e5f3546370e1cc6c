import { type Checker, fail, inconclusive, isNodeEvent, linesOf, operations, pass } from '@qflow/checkers';

/** Reads operations `keep`, `pin` and `unpin`, answered by the name of the block, and node events `blocks-on-disk` with a list of names. */
export function copiesAsPinned(): Checker {
  return {
    name: 'copies-as-pinned',
    meaning: 'After a long idle time, pinned blocks lie on more disks than may fail, and unpinned ones on none.',
    category: 'safety',

    check(history) {
      const disks = history.events.filter(isNodeEvent).filter(({ event }) => event === 'blocks-on-disk');
      if (disks.length === 0) return inconclusive('nobody looked at the disks');
      const all = operations(history);
      const mayBeUnpinned = new Set(all.flatMap(({ f, key }) => (f === 'unpin' ? [key] : [])));
      // Fewer than a third of the nodes may fail.
      const needed = Math.ceil(disks.length / 3);
      let judged = 0;
      for (const one of all.filter(({ f, outcome }) => outcome === 'ok' && f !== 'fetch')) {
        if (one.f === 'pin' && mayBeUnpinned.has(one.key)) continue;
        judged += 1;
        const holders = disks.filter(({ value }) => (value as readonly unknown[]).includes(one.result));
        if (one.f === 'unpin' ? holders.length === 0 : holders.length >= needed) continue;
        const where = holders.map(({ node }) => node).join(', ') || 'no node';
        const why = one.f === 'unpin' ? 'is pinned no more, and still' : `needs ${needed} copies, and`;
        return fail(`${one.key} ${why} lies at ${where}`, linesOf(one));
      }
      return judged > 0 ? pass([{ judged, needed }]) : inconclusive('no block was acknowledged');
    },
  };
}
