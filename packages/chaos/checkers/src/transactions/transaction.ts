import type { History, Json } from '../history/history.ts';
import { MalformedHistory } from '../history/malformed.ts';
import { type Operation, operations } from '../history/operations.ts';
import { keyOf } from '../history/value-key.ts';
import { gaveUp, type Verdict } from '../verdict.ts';

/** One step of a transaction: what it did to a key, and the value it wrote or (null: unknown or nothing) read. */
export type Step = readonly [f: 'r' | 'w' | 'append', key: Json, value: Json];

export interface Transaction {
  readonly operation: Operation;
  readonly steps: readonly Step[];
}

export interface Transactions {
  /** Those that committed or may have, in order of invocation. What the latter read is unknown. */
  readonly kept: readonly Transaction[];
  readonly aborted: readonly Transaction[];
}

/** A value that a key had more than once: who saw it may have seen either. */
export interface Twin {
  readonly key: Json;
  readonly value: Json;
  /** Those that wrote it: one alone wrote what the key had held from the start. */
  readonly operations: readonly Operation[];
}

/**
 * Judges transactions without the keys at which values can be told apart by nothing. What is wrong with the others is
 * wrong; that nothing is says little.
 */
export function judgedWithout(
  twins: readonly Twin[],
  { kept, aborted }: Transactions,
  judge: (transactions: Transactions) => Verdict,
): Verdict {
  const keys = new Set(twins.map(({ key }) => keyOf(key)));
  const without = (all: readonly Transaction[]): readonly Transaction[] =>
    all.map(({ operation, steps }) => ({ operation, steps: steps.filter(([, key]) => !keys.has(keyOf(key))) }));
  const verdict = judge({ kept: without(kept), aborted: without(aborted) });
  if (verdict.verdict === 'fail') return verdict;
  const [{ key, value, operations: writers }] = twins as readonly [Twin, ...Twin[]];
  const places = [...new Set(writers.map(({ invocation }) => invocation.index))];
  const events = places.join(' and ');
  const how =
    writers.length > 1
      ? `twice to ${JSON.stringify(key)} (${places.length > 1 ? 'events' : 'event'}`
      : `to ${JSON.stringify(key)}, which held it at first (event`;
  return gaveUp(
    `${JSON.stringify(value)} was written ${how} ${events}): who wrote what was read shows only where values are unique`,
  );
}

/** What to say when steps belong to another workload; undefined when there are none. */
export function strayOf({ kept }: Transactions, f: 'w' | 'append', other: string): string | undefined {
  const stray = kept.find(({ steps }) => steps.some((step) => step[0] === f));
  if (stray === undefined) return undefined;
  return `event ${stray.operation.invocation.index} holds "${f}" steps: judge the history as ${other}`;
}

/**
 * Operations whose value is a list of steps, whatever they are called: Jepsen's workloads name some of them `read` and
 * `write`. Throws `MalformedHistory` for a `txn` that is none.
 */
export function transactionsOf(history: History): Transactions {
  const kept: Transaction[] = [];
  const aborted: Transaction[] = [];
  for (const operation of operations(history)) {
    const { f, value, result, outcome } = operation;
    if (f !== 'txn' && !isSteps(value) && !isSteps(result)) continue;
    // An answer without steps tells that the writes were made, and nothing of what was read.
    const isTold = outcome === 'ok' && result !== null;
    const steps = stepsOf(isTold ? result! : value, operation);
    const known = outcome === 'ok' && !isTold ? steps.filter(([step]) => step !== 'r') : steps;
    if (outcome === 'fail') aborted.push({ operation, steps });
    else kept.push({ operation, steps: known });
  }
  return { kept, aborted };
}

function stepsOf(value: Json, { invocation, completion }: Operation): readonly Step[] {
  if (Array.isArray(value) && value.every(isStep)) return value as unknown as readonly Step[];
  const { index } = completion ?? invocation;
  throw new MalformedHistory(index + 1, 'a txn must be a list of ["r" | "w" | "append", key, value]');
}

/** Whether a value is what a transaction says of itself. */
export const isSteps = (value: Json | undefined): boolean =>
  Array.isArray(value) && value.length > 0 && value.every(isStep);

const isStep = (step: Json): boolean =>
  Array.isArray(step) && step.length >= 2 && (step[0] === 'r' || step[0] === 'w' || step[0] === 'append');

/** What a read of a list saw: null stands for one to which nothing was appended. */
export const listOf = (value: Json): readonly Json[] => (Array.isArray(value) ? value : []);
