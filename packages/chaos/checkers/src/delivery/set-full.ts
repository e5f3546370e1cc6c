import type { Budget } from '../budget/budget.ts';
import { type TimeLimit, timeLimitOf } from '../budget/time-limit.ts';
import type { Checker } from '../checker.ts';
import { countWhile } from '../history/count-while.ts';
import type { Json } from '../history/history.ts';
import { givenBy, linesOf, type Operation } from '../history/operations.ts';
import { fail, gaveUp, pass } from '../verdict.ts';
import { type Finding, judgedApart } from './apart.ts';

export interface SetFullOptions {
  /** Whether an element must be seen by every read that begins after its addition was acknowledged; true by default. */
  readonly linearizable?: boolean;
  readonly budget?: Budget;
}

/**
 * No element of a set is lost, invented or read twice.
 *
 * Reads `add` of elements, and `read` of the whole; a set for each key. Lost is what was acknowledged or seen, and is
 * missing from every later read. Where asked, stale elements fail, too: missed by a read that began after they were
 * there, seen again later.
 */
export function setFull({ linearizable = true, budget }: SetFullOptions = {}): Checker {
  return {
    name: 'set-full',
    meaning: 'No element of a set is lost, invented or read twice.',
    category: 'safety',
    advice:
      'Reads did not show each acknowledged element exactly once. For a lost element check the write concern, synchronous replication and fsync, and for one that came late the read mode. For a doubled one check the retries of clients and proxies.',
    check(history) {
      const timeLimit = timeLimitOf(budget);
      return judgedApart(history, (all) => judge(all, linearizable, timeLimit));
    },
  };
}

/** An element with everything that was done about it. */
interface Element {
  /** Additions, in the order in which they began: one more of what is there already changes nothing. */
  readonly adds: Operation[];
  readonly seenBy: Operation[];
}

function judge(all: readonly Operation[], linearizable: boolean, timeLimit: TimeLimit): Finding {
  const reads = all.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
  if (reads.length === 0) return { silent: 'no read of the set completed' };
  const elements = new Map<string, Element>();
  for (const operation of all) {
    if (operation.f !== 'add') continue;
    const name = JSON.stringify(givenBy(operation));
    const known = elements.get(name);
    if (known === undefined) elements.set(name, { adds: [operation], seenBy: [] });
    else known.adds.push(operation);
  }

  const contents = new Map<Operation, ReadonlySet<string>>();
  for (const read of reads) {
    if (timeLimit.isOver()) return gaveUp(timeLimit.reason()!);
    const names = elementsOf(read.result!);
    const distinct = new Set(names);
    contents.set(read, distinct);
    if (distinct.size < names.length) return fail('a read returned an element twice', linesOf(read));
    for (const name of distinct) {
      const element = elements.get(name);
      if (element === undefined) return fail(`a read returned ${name}, which nobody added`, linesOf(read));
      const [first] = element.adds;
      const may = element.adds.find(({ outcome }) => outcome !== 'fail');
      const lines = [...linesOf(may ?? first!), ...linesOf(read)];
      if (may === undefined) {
        return fail(`a read returned ${name}, whose addition had been recorded as failed`, lines);
      }
      if (may.invokedAt > read.completedAt) return fail(`a read returned ${name} before its addition began`, lines);
      element.seenBy.push(read);
    }
  }

  const counts = { lost: 0, stale: 0, neverRead: 0, stable: 0 };
  for (const [name, { adds, seenBy }] of elements) {
    if (timeLimit.isOver()) return gaveUp(timeLimit.reason()!);
    // It was surely there from the first of: an acknowledgement, the end of a read that saw it.
    let thereAt = Number.POSITIVE_INFINITY;
    for (const { outcome, completedAt } of adds) if (outcome === 'ok') thereAt = Math.min(thereAt, completedAt);
    for (const { completedAt } of seenBy) thereAt = Math.min(thereAt, completedAt);
    let lastSeenAt = -1;
    let met = 0;
    for (const { invokedAt } of seenBy) {
      lastSeenAt = Math.max(lastSeenAt, invokedAt);
      if (invokedAt > thereAt) met += 1;
    }
    const isWhole = met === reads.length - countWhile(reads, ({ invokedAt }) => invokedAt <= thereAt);
    const missing = isWhole ? [] : reads.filter((read) => read.invokedAt > thereAt && !contents.get(read)!.has(name));
    const [add] = adds;
    const lost = missing.find((read) => read.invokedAt > lastSeenAt);
    if (lost !== undefined) return fail(`${name} was lost`, [...linesOf(add!), ...linesOf(lost)]);
    if (missing.length > 0 && linearizable) {
      return fail(`${name} was missed by a read that began after it was there`, [
        ...linesOf(add!),
        ...linesOf(missing[0]!),
      ]);
    }
    if (missing.length > 0) counts.stale += 1;
    else if (seenBy.length > 0) counts.stable += 1;
    else counts.neverRead += 1;
  }
  return counts.stable + counts.stale === 0 ? { silent: 'no element was ever read' } : pass([counts]);
}

/** Who finds no set at all finds an empty one. */
function elementsOf(value: Json): readonly string[] {
  if (value === null) return [];
  return Array.isArray(value) ? value.map((element) => JSON.stringify(element)) : [JSON.stringify(value)];
}
