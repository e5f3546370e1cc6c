import type { Budget } from '../budget/budget.ts';
import { type TimeLimit, timeLimitOf } from '../budget/time-limit.ts';
import type { Checker } from '../checker.ts';
import type { Json } from '../history/history.ts';
import { givenBy, linesOf, type Operation } from '../history/operations.ts';
import { fail, gaveUp, inconclusive, pass } from '../verdict.ts';
import { type Finding, judgedApart } from './apart.ts';
import { type Delivery, flawInOrder } from './queue-order.ts';

export interface TotalQueueOptions {
  /** Whether an item may be handed out more than once; by default not. */
  readonly mayDuplicate?: boolean;
  /** Whether an item must come out before those that were enqueued after its acknowledgement; by default not. */
  readonly ordered?: boolean;
  /** Whether enqueues of equal items are attempts at one item. Then a history without a successful retry is inconclusive. */
  readonly retries?: boolean;
  readonly budget?: Budget;
}

/**
 * A queue hands out every item that was put in, and each only once. Their order is judged on request.
 *
 * Reads `enqueue` of items, `dequeue` of one, `drain` of a list of what is left; a queue for each key.
 */
export function totalQueue(options: TotalQueueOptions = {}): Checker {
  const { mayDuplicate, ordered, budget } = options;
  return {
    name: 'total-queue',
    meaning: `A queue hands out every item that was put in${mayDuplicate ? '' : ', and each only once'}. Their order is ${ordered ? 'kept' : 'not judged'}.`,
    category: 'safety',
    advice:
      "The queue broke its guarantee of delivery or order (promises.delivery, promises.ordered). For lost messages check the publisher's acknowledgements, the number of replicas and fsync. For doubled or reordered ones check the deduplication window and the time to redelivery.",
    relaxedTo(terms) {
      const promised = { mayDuplicate: terms.delivery === 'at-least-once', ordered: terms.ordered === true };
      return promised.mayDuplicate || promised.ordered ? totalQueue({ ...promised, ...options }) : this;
    },
    check(history) {
      const timeLimit = timeLimitOf(budget);
      return judgedApart(history, (all) => judge(all, options, timeLimit));
    },
  };
}

/** All that look the same. */
interface Items {
  readonly puts: Operation[];
  readonly takes: Operation[];
}

function judge(
  all: readonly Operation[],
  { mayDuplicate, ordered, retries }: TotalQueueOptions,
  timeLimit: TimeLimit,
): Finding {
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

  const copiesOf = (puts: readonly Operation[]): number => (retries ? Math.min(1, puts.length) : puts.length);
  const deliveries: Delivery[] = [];
  let handedOut = 0;
  let duplicates = 0;
  // Whoever never heard an answer may have taken one item, or with a drain any number.
  let mayHaveTaken = 0;
  /** The last that surely left nothing behind. */
  let emptied: Operation | undefined;
  for (const operation of all) {
    if (timeLimit.isOver()) return gaveUp(timeLimit.reason()!);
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
      if (takes.length === 1 && copiesOf(mayBeIn) === 1) deliveries.push({ name, puts: mayBeIn, take: operation });
      if (takes.length <= copiesOf(mayBeIn)) continue;
      duplicates += 1;
      const twice = mayBeIn.length === 1 ? 'twice' : 'twice, after its enqueue was retried';
      const often = copiesOf(mayBeIn) === 1 ? twice : `${takes.length} times, and was put in ${mayBeIn.length} times`;
      if (!mayDuplicate) return fail(`${name} came out ${often}`, [...mayBeIn, ...takes].flatMap(linesOf));
    }
  }

  /** Items of each kind that must be in the queue still, or be lost; only of those put in before some moment. */
  const missingAt = (moment: number) =>
    [...items].flatMap(([name, { puts, takes }]) => {
      const sure = puts.filter(({ outcome, completedAt }) => outcome === 'ok' && completedAt < moment);
      return copiesOf(sure) > takes.length ? [{ name, count: copiesOf(sure) - takes.length, put: sure[0]! }] : [];
    });
  const sumOf = (missing: ReturnType<typeof missingAt>) => missing.reduce((sum, { count }) => sum + count, 0);
  const lost = emptied === undefined ? [] : missingAt(emptied.invokedAt);
  if (sumOf(lost) > mayHaveTaken) {
    const [first] = lost;
    return fail(`${sumOf(lost)} items were lost, ${first!.name} the first`, [
      ...linesOf(first!.put),
      ...(lost.length > 1 ? linesOf(lost.at(-1)!.put) : []),
      ...linesOf(emptied!),
      { lostWrites: sumOf(lost) },
    ]);
  }
  if (handedOut === 0) return { silent: 'no item came out' };
  const disorder = ordered ? flawInOrder(deliveries, all) : undefined;
  if (disorder !== undefined) return disorder;
  const left = sumOf(missingAt(Number.POSITIVE_INFINITY)) - sumOf(lost);
  if (left > 0) {
    return inconclusive(`${left} items did not come out, and the queue was not found empty after they were put in`);
  }
  if (retries && !deliveries.some(({ puts }) => puts.length > 1))
    return inconclusive('no enqueue with an unknown outcome was retried');
  return pass([{ enqueued, handedOut, duplicates, ...(lost.length === 0 ? {} : { maybeTaken: sumOf(lost) }) }]);
}

function itemsOf(f: string, result: Json): readonly Json[] {
  if (f === 'drain' && Array.isArray(result)) return result;
  return result === null ? [] : [result];
}
