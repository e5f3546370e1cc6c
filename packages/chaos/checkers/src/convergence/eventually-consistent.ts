import type { Checker } from '../checker.ts';
import { FINAL_READS } from '../durability/no-lost-writes.ts';
import type { Json } from '../history/history.ts';
import { byKey, linesOf, type Operation, operations } from '../history/operations.ts';
import { fail, inconclusive, pass } from '../verdict.ts';

/**
 * Reads return only values that were written to their key, and all nodes return the same in the end.
 *
 * Reads registers (`write`, `cas`) and sets (`add`). A stale read is allowed; a loss is for `no-lost-writes` to find.
 */
export function eventuallyConsistent(): Checker {
  return {
    name: 'eventually-consistent',
    meaning: 'Reads return only values that were written to their key, and all nodes return the same in the end.',
    category: 'safety',
    advice:
      'The replicas did not converge on written values, which even eventual consistency promises (promises.consistency). Check the settings for anti-entropy, read repair and conflict resolution. If they only need longer, raise promises.within.',

    check(history) {
      let keys = 0;
      for (const [key, ofKey] of byKey(operations(history))) {
        const reads = ofKey.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
        const isSet = ofKey.some(({ f }) => f === 'add');
        const writtenAt = firstWrites(ofKey);
        for (const read of reads) {
          const invented = valuesOf(read, isSet).find((value) => (writtenAt.get(value) ?? Infinity) > read.completedAt);
          if (invented === undefined) continue;
          return fail(`a read of "${key}" returned ${invented}, which no client had written there`, linesOf(read));
        }

        const [first, ...others] = reads.filter(({ phase }) => phase === FINAL_READS);
        if (first === undefined) continue;
        const other = others.find((read) => valuesOf(read, isSet).join() !== valuesOf(first, isSet).join());
        if (other !== undefined) {
          const nodes = [first, other].map(({ completion }) => completion?.node ?? 'a node').join(' and ');
          return fail(`${nodes} still disagree on "${key}" in the end`, [first, other].flatMap(linesOf));
        }
        keys += 1;
      }
      return keys > 0 ? pass([{ keys }]) : inconclusive('no final read completed');
    },
  };
}

/** For each value, the position of the first operation that may have written it. */
function firstWrites(ofKey: readonly Operation[]): ReadonlyMap<string, number> {
  const writes = ofKey.filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
  const written = ({ f, value }: Operation): Json => (f === 'cas' && Array.isArray(value) ? value[1] : value);
  return new Map(writes.reverse().map((write) => [JSON.stringify(written(write)), write.invokedAt]));
}

function valuesOf({ result = null }: Operation, isSet: boolean): readonly string[] {
  if (result === null) return [];
  return (isSet && Array.isArray(result) ? result : [result]).map((value) => JSON.stringify(value)).sort();
}
