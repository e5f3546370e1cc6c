import { countWhile } from '../../history/count-while.ts';
import type { Operation } from '../../history/operations.ts';
import type { Call, Decision } from '../models/model.ts';
import { violation } from './chain.ts';

/** More looks of reads at elements than this are not worth what they may spare the search. */
const LOOKS = 1e6;

/**
 * Looks for a read of a whole set that missed an element which was surely there, or saw one that was surely gone:
 * undefined when there is none, which proves nothing. An element is surely there when it was added before the read
 * began, and no removal can have come between the two; surely gone the other way round, and before anything was done.
 */
export function wronglySeen(operations: readonly Operation[], calls: readonly Call[]): Decision | undefined {
  const elements = new Map<string, Changes>();
  const reads: { readonly read: Operation; readonly seen: ReadonlySet<string> }[] = [];
  const entryOf = (name: string): Changes => {
    const known = elements.get(name);
    if (known !== undefined) return known;
    const fresh: Changes = { adds: [], removes: [] };
    elements.set(name, fresh);
    return fresh;
  };
  for (const [at, { f, value, result }] of calls.entries()) {
    const operation = operations[at]!;
    if (f === 'add') entryOf(JSON.stringify(value)).adds.push(operation);
    else if (f === 'remove') entryOf(JSON.stringify(value)).removes.push(operation);
    else if (Array.isArray(result)) {
      const seen = new Set(result.map((element) => JSON.stringify(element)));
      reads.push({ read: operation, seen });
      for (const name of seen) entryOf(name);
    }
  }
  if (elements.size * reads.length > LOOKS) return undefined;

  for (const [name, { adds, removes }] of elements) {
    const lastAdd = latestBefore(adds);
    const lastRemove = latestBefore(removes);
    const addsUntil = latestEnd(adds);
    const removesUntil = latestEnd(removes);
    for (const { read, seen } of reads) {
      const isSeen = seen.has(name);
      const change = isSeen ? lastRemove(read.invokedAt) : lastAdd(read.invokedAt);
      if (change === undefined && !isSeen) continue;
      // Nothing that could have turned it round ended later than the change began.
      if ((isSeen ? addsUntil : removesUntil)(read.completedAt) >= (change?.invokedAt ?? -1)) continue;
      const why = isSeen
        ? `a read saw ${name}, which was surely not there`
        : `a read missed ${name}, which was surely there`;
      return { ...violation(why, change === undefined ? [read] : [change, read]), isSmallest: true };
    }
  }
  return undefined;
}

interface Changes {
  readonly adds: Operation[];
  readonly removes: Operation[];
}

/** Of those that ended before a position, the one that began last. */
function latestBefore(changes: readonly Operation[]): (position: number) => Operation | undefined {
  const byEnd = changes.toSorted((one, other) => (one.completedAt < other.completedAt ? -1 : 1));
  const latest: Operation[] = [];
  for (const change of byEnd) {
    const before = latest[latest.length - 1];
    latest.push(before !== undefined && before.invokedAt > change.invokedAt ? before : change);
  }
  return (position) => latest[countWhile(byEnd, ({ completedAt }) => completedAt < position) - 1];
}

/** Of those that began before a position, the last end. They are in the order in which they began. */
function latestEnd(changes: readonly Operation[]): (position: number) => number {
  const latest: number[] = [];
  for (const { completedAt } of changes) latest.push(Math.max(completedAt, latest[latest.length - 1] ?? -2));
  return (position) => latest[countWhile(changes, ({ invokedAt }) => invokedAt < position) - 1] ?? -2;
}
