import type { Spending } from '../budget/budget.ts';
import type { Json } from '../history/history.ts';
import { clientOf, givenBy, type Operation } from '../history/operations.ts';
import { keyOf, type ValueKey } from '../history/value-key.ts';
import { isGiving } from '../vocabulary/words.ts';
import { countBefore } from './models/counter.ts';
import { type Call, callsOf, type Model } from './models/model.ts';
import { problemOf } from './search/problem.ts';
import { search } from './search/search.ts';

/** Operations after which what is seen says nothing of the initial value. A swap says what it found. */
const CHANGING = ['write', 'append', 'add', 'increment', 'decrement'];
/** More initial values than this are not tried. */
const TRIED = 16;

/**
 * The initial value that explains the operations of an object, where that of the model does not: one that was seen
 * before anything had surely changed it, and before any operation could have written it. Undefined when none does.
 */
export function initialBehind(
  kept: readonly Operation[],
  calls: readonly Call[],
  startingWith: (initial: Json) => Model,
  spending: Spending,
): Json | undefined {
  const changedBy = kept.reduce(
    (first, { outcome, completedAt }, at) =>
      outcome === 'ok' && CHANGING.includes(calls[at]!.f) ? Math.min(first, completedAt) : first,
    Number.POSITIVE_INFINITY,
  );
  const seen = new Map<ValueKey, Json>();
  const firstWrittenAt = new Map<ValueKey, number>();
  for (const operation of kept) {
    // A swap is no source by itself: it needs an earlier value.
    const [written] = operation.f === 'write' || operation.f === 'append' ? partsGiven(operation) : [];
    if (written !== undefined && !firstWrittenAt.has(written)) firstWrittenAt.set(written, operation.invokedAt);
  }
  for (const [at, { invokedAt, completedAt, outcome }] of kept.entries()) {
    if (invokedAt > changedBy || outcome !== 'ok') continue;
    const told = expectedBy(calls[at]!);
    if (told === undefined) continue;
    if ((firstWrittenAt.get(keyOf(told)) ?? Number.POSITIVE_INFINITY) > completedAt) seen.set(keyOf(told), told);
  }
  return [...seen.values()].slice(0, TRIED).find((initial) => {
    const model = startingWith(initial);
    const same = callsOf(model, kept);
    const decision = model.decide?.(same.kept, same.calls);
    if (decision !== undefined) return decision.linearizable;
    return search(problemOf(model, same.kept, same.calls), model, spending).linearizable === true;
  });
}

/** What a call says that an object held. */
function expectedBy({ f, value, result }: Call): Json | undefined {
  if (f === 'read') return result;
  return f === 'cas' && Array.isArray(value) && result !== false ? value[0] : countBefore({ f, value, result });
}

/**
 * Operations recorded as failed that gave what was seen in the evidence, and that nobody else gave: either they happened
 * all the same, or something made it up.
 */
export function refusedSources(
  evidence: readonly Operation[],
  kept: readonly Operation[],
  all: readonly Operation[],
): readonly Operation[] {
  const given = new Set(kept.flatMap(partsGiven));
  const seen = new Set(evidence.flatMap(partsSeen).filter((part) => !given.has(part)));
  if (seen.size === 0) return [];
  const keys = new Set(evidence.map(({ key }) => key));
  return all.filter(
    (operation) =>
      operation.outcome === 'fail' && keys.has(operation.key) && partsGiven(operation).some((part) => seen.has(part)),
  );
}

/** In words, that an operation was recorded as failed. */
export function saidToHaveFailed(operation: Operation): string {
  const why = operation.completion?.error === undefined ? '' : ` (${operation.completion.error})`;
  const what = `${operation.f} ${JSON.stringify(givenBy(operation))}`;
  return `"${what}" by process ${clientOf(operation)} had been recorded as failed${why}: one that may have happened is "info"`;
}

/** What an operation gave, if it gave anything: of a swap the new value. */
function partsGiven(operation: Operation): readonly ValueKey[] {
  if (!isGiving(operation.f)) return [];
  const value = givenBy(operation);
  return [keyOf(operation.f === 'cas' && Array.isArray(value) ? (value[1] ?? null) : value)];
}

/** What an answer shows: a value, and the elements of a whole; of a swap the old value. */
function partsSeen({ value, result, f }: Operation): readonly ValueKey[] {
  if (f === 'cas' && Array.isArray(value)) return result === undefined ? [] : [keyOf(value[0] ?? null)];
  if (isGiving(f) || result === undefined || result === null) return [];
  return (Array.isArray(result) ? [result, ...result] : [result]).map(keyOf);
}
