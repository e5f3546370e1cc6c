import type { Budget } from '../budget/budget.ts';
import { type Patience, patienceOf } from '../budget/patience.ts';
import type { Checker } from '../checker.ts';
import type { Json } from '../history/history.ts';
import { givenBy, linesOf, type Operation } from '../history/operations.ts';
import { fail, inconclusive, pass } from '../verdict.ts';
import { type Finding, judgedApart } from './apart.ts';

export interface TotalQueueOptions {
  /** Whether an item may be handed out more than once; by default not. */
  readonly mayDuplicate?: boolean;
  readonly budget?: Budget;
}

/**
 * A queue hands out every item that was put in, and each only once. Their order is not judged.
 *
 * Reads `enqueue` of items, `dequeue` of one, `drain` of a list of what is left; a queue for each key.
 */
export function totalQueue({ mayDuplicate = false, budget }: TotalQueueOptions = {}): Checker {
  return {
    name: 'total-queue',
    meaning: 'A queue hands out every item that was put in, and each only once. Their order is not judged.',
    category: 'safety',
    check(history) {
      const patience = patienceOf(budget);
      return judgedApart(history, (all) => judge(all, mayDuplicate, patience));
    },
  };
}

/** All that look the same. */
interface Items {
  readonly puts: Operation[];
  readonly takes: Operation[];
}

function judge(all: readonly Operation[], mayDuplicate: boolean, patience: Patience): Finding {
  const items = new Map<string, Items>();
  let enqueued = 0;
  for (const operation of all) {
    if (operation.f !== 'enqueue') continue;
    enqueued += 1;
    const name = JSON.stringify(givenBy(operation));
    const known = items.get(name);
    if (known === undefined) items.set(name, { puts: [operation], takes: [] });
    else known.puts.push(operation);
  }

  let handedOut = 0;
  let duplicates = 0;
  // Whoever never heard an answer may have taken one item, or with a drain any number.
  let mayHaveTaken = 0;
  /** The last that surely left nothing behind. */
  let emptied: Operation | undefined;
  for (const operation of all) {
    if (patience.isOver()) return inconclusive(patience.reason()!);
    const { f, outcome, result } = operation;
    if (f !== 'dequeue' && f !== 'drain') continue;
    if (outcome === 'info') mayHaveTaken += f === 'drain' ? Number.POSITIVE_INFINITY : 1;
    if (outcome !== 'ok') continue;
    if (f === 'drain' || result === null) emptied = operation;
    for (const item of itemsOf(f, result!)) {
      const name = JSON.stringify(item);
      const known = items.get(name);
      if (known === undefined) return fail(`${name} came out, which nobody put in`, linesOf(operation));
      const { puts, takes } = known;
      const mayBeIn = puts.filter(({ outcome: put }) => put !== 'fail');
      if (mayBeIn.length === 0) {
        const why = `${name} came out, though putting it in had been recorded as failed`;
        return fail(why, [...linesOf(puts[0]!), ...linesOf(operation)]);
      }
      takes.push(operation);
      handedOut += 1;
      if (takes.length <= mayBeIn.length) continue;
      duplicates += 1;
      const often = mayBeIn.length === 1 ? 'twice' : `${takes.length} times, and was put in ${mayBeIn.length} times`;
      if (!mayDuplicate) return fail(`${name} came out ${often}`, [...mayBeIn, ...takes].flatMap(linesOf));
    }
  }

  /** Items of each kind that must be in the queue still, or be lost; only of those put in before some moment. */
  const missingAt = (moment: number) =>
    [...items].flatMap(([name, { puts, takes }]) => {
      const sure = puts.filter(({ outcome, completedAt }) => outcome === 'ok' && completedAt < moment);
      return sure.length > takes.length ? [{ name, count: sure.length - takes.length, put: sure[0]! }] : [];
    });
  const sumOf = (missing: ReturnType<typeof missingAt>) => missing.reduce((sum, { count }) => sum + count, 0);
  const lost = emptied === undefined ? [] : missingAt(emptied.invokedAt);
  if (sumOf(lost) > mayHaveTaken) {
    const [first] = lost;
    return fail(`${sumOf(lost)} items were lost, ${first!.name} the first`, [
      ...linesOf(first!.put),
      ...linesOf(emptied!),
    ]);
  }
  if (handedOut === 0) return { silent: 'no item came out' };
  const left = sumOf(missingAt(Number.POSITIVE_INFINITY)) - sumOf(lost);
  if (left > 0) {
    return inconclusive(`${left} items did not come out, and the queue was not found empty after they were put in`);
  }
  return pass([{ enqueued, handedOut, duplicates }]);
}

function itemsOf(f: string, result: Json): readonly Json[] {
  if (f === 'drain' && Array.isArray(result)) return result;
  return result === null ? [] : [result];
}
