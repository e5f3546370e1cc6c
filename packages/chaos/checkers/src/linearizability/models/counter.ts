import type { Json } from '../../history/history.ts';
import { amountOf, sumOf } from '../../history/numbers.ts';
import { givenBy, type Operation } from '../../history/operations.ts';
import { unitCounter } from '../exact/unit-counter.ts';
import type { Call, Model } from './model.ts';

export interface CounterOptions {
  /** 0 by default. */
  readonly initial?: number;
  /** The count that updates return. Absent: their results are not judged. */
  readonly returns?: 'new' | 'old';
}

/** A number, as a bigint where a plain one would be rounded: nobody but the model looks at it. */
type Count = number | bigint;

/** A number with `add` (of any whole number) and `read`; a counter for each key. */
export function counter({ initial = 0, returns }: CounterOptions = {}): Model<number> {
  const exact: Model<Count> = {
    name: 'counter',
    init: () => initial,
    identity: (state) => (typeof state === 'number' ? state : String(state)),
    step(state, { f, value, result }) {
      if (f === 'read') return result === undefined || amountOf(result) === state ? state : undefined;
      const delta = deltaOf(f, value);
      const next = delta === undefined ? undefined : sumOf(state, delta);
      return returns === undefined || result === undefined || sumOf(amountOf(result) ?? Number.NaN, 0) === next
        ? next
        : undefined;
    },
    role: ({ f, value }) => (f === 'read' || deltaOf(f, value) === 0 ? 'observes' : 'changes'),
    callOf(operation) {
      const { f, value, result, outcome } = operation;
      if (outcome === 'fail') return undefined;
      if (f === 'read') return { f, value, result: plain(result) };
      // Only an addition may give its amount at its completion.
      const given = plain(f === 'add' ? givenBy(operation) : operation.invocation.value) ?? null;
      const delta = deltaOf(f, given);
      if (delta === undefined) return undefined;
      const count = returns === undefined ? undefined : returnedCount(operation);
      // The result of a call is the new count under both conventions.
      const after = count === undefined ? undefined : sumOf(count, returns === 'old' ? delta : 0);
      return { f, value: given, result: typeof after === 'bigint' ? String(after) : after };
    },
    states: (_, part) => (part === undefined || part.some(isHuge) ? undefined : countsBefore(part)),
    decide(operations, calls) {
      if (calls.some(isHuge)) return undefined;
      const decision = unitCounter(operations, calls, initial, ({ f, value }) =>
        f === 'read' ? undefined : plainDelta(f, value),
      );
      // That test sees only the results of reads.
      return returns !== undefined && decision?.linearizable ? undefined : decision;
    },
    describe({ f, value, result }) {
      if (f === 'read') return `read ${JSON.stringify(result)}`;
      return `${f} ${JSON.stringify(value ?? 1)}${result === undefined ? '' : ` to ${result}`}`;
    },
  };
  return exact as Model<number>;
}

/** The number in the completion of an update, unless it stands for the amount that the invocation left out. */
export const returnedCount = ({ f, value, result, invocation }: Operation): Count | undefined =>
  f === 'read' || invocation.isAssumed || (f === 'add' && value === null) ? undefined : amountOf(result);

/** The count before an update that returned one. */
export const countBefore = ({ f, value, result }: Call): number | undefined =>
  typeof result === 'number' && deltaOf(f, value) !== undefined ? result - plainDelta(f, value) : undefined;

/** An amount in quotes without them, where a plain number holds it. */
function plain(value: Json | undefined): Json | undefined {
  const amount = typeof value === 'string' ? amountOf(value) : undefined;
  return typeof amount === 'number' ? amount : value;
}

function deltaOf(f: string, value: Json): Count | undefined {
  const size = value === null ? 1 : amountOf(value);
  if (size === undefined) return undefined;
  if (f === 'add' || f === 'increment') return size;
  return f === 'decrement' ? -size : undefined;
}

const plainDelta = (f: string, value: Json): number => Number(deltaOf(f, value));

/** Whether plain numbers would not do. */
const isHuge = ({ f, value, result }: Call): boolean =>
  typeof amountOf(result) === 'bigint' || (f !== 'read' && typeof amountOf(value) === 'bigint');

/** More than anybody wants to try one by one. */
const MANY = 1000;

/** What a counter may have been at before some calls: each read among them leaves only so much for it. */
function countsBefore(part: readonly Call[]): readonly number[] | undefined {
  const deltas = part.map(({ f, value }) => (f === 'read' ? 0 : plainDelta(f, value)));
  const up = deltas.reduce((sum, delta) => sum + Math.max(0, delta), 0);
  const down = deltas.reduce((sum, delta) => sum + Math.min(0, delta), 0);
  const reads = part.flatMap(({ result }) => (typeof result === 'number' ? [result] : []));

  if (reads.length === 0) return undefined;
  const least = reads.reduce((found, read) => Math.max(found, read - up), Number.NEGATIVE_INFINITY);
  const most = reads.reduce((found, read) => Math.min(found, read - down), Number.POSITIVE_INFINITY);
  return Array.from({ length: Math.min(MANY, Math.max(0, most - least + 1)) }, (_, more) => least + more);
}
