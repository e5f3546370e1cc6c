import type { PlannedOperation, Workload } from '@qflow/core';
import type { Random } from '@qflow/ports';

const names = ['s1', 's2'] as const;
const values = ['on', 'off', null] as const;

/** So many operations go to one register before the next has its turn: versions that are guessed are often right. */
const operationsEach = 8;

/**
 * Registers of few values, which therefore come again, and are taken away. Half of the operations are `read`, `write` and `cas`.
 *
 * The answers of the others tell versions. `look` is answered with `{value, version}`, and `put` of `{value}` with `{written}`, the new
 * version. `put-if-value` of `{expected, value}` is answered as one of these, and `put-if-version` of `{version, value}` as `put`, or with
 * `{conflict}`, the present version.
 */
export const flags: Pick<Workload, 'begin' | 'finalReads'> = {
  begin(random) {
    let asked = 0;
    return () => {
      if (random.unit() < 0.5) return plain(random);
      asked += 1;
      return { key: `s-versioned-${Math.ceil(asked / operationsEach)}`, ...versioned(random) };
    };
  },
  finalReads: () => names.map((key) => ({ f: 'read', key, value: null })),
};

const anyValue = (random: Random): string | null => values[random.between(0, values.length - 1)]!;

function plain(random: Random): PlannedOperation {
  const key = names[random.between(0, names.length - 1)]!;
  const kind = random.unit();
  if (kind < 0.4) return { f: 'read', key, value: null };
  const value = anyValue(random);
  return kind < 0.7 ? { f: 'write', key, value } : { f: 'cas', key, value: [anyValue(random), value] };
}

function versioned(random: Random): Pick<PlannedOperation, 'f' | 'value'> {
  const [kind, value] = [random.unit(), anyValue(random)];
  if (kind < 0.2) return { f: 'look', value: null };
  if (kind < 0.5) return { f: 'put', value: { value } };
  if (kind < 0.75) return { f: 'put-if-value', value: { expected: anyValue(random), value } };
  return { f: 'put-if-version', value: { version: random.between(0, 3), value } };
}
