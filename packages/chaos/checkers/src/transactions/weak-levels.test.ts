import { describe, expect, test } from 'vitest';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import type { History, Json, OperationEvent } from '../history/history.ts';
import { type Random, randomOf } from '../testing/random.ts';
import { storeHistory } from '../testing/stores.ts';
import { type Kept, keptByForce } from '../testing/weak-by-force.ts';
import { LEVELS } from './levels.ts';
import { listAppend } from './list-append.ts';
import { rwRegister } from './rw-register.ts';

/** Transactions of a few clients that read whatever anybody ever wrote. */
function careless(workload: 'list-append' | 'rw-register', random: Random): History {
  const shape = { transactions: 3 + random.below(3), clients: 3, keys: 2, writesPerKey: 99, steps: 3 };
  const fault = (['none', 'snapshot', 'lost-update', 'stale-read', 'torn-commit', 'dirty-read'] as const)[
    random.below(6)
  ]!;
  const store = storeHistory({ ...shape, workload, fault, crashRate: 0.03, abortRate: 0.05 }, random);
  if (random.chance(0.25)) return store;
  const events = [...store.events] as OperationEvent[];
  const values = new Map<Json, Json[]>();
  for (const { value } of events) {
    for (const [f, key, told] of value as [string, Json, Json][]) {
      if (f !== 'r') values.set(key, [...(values.get(key) ?? []), told]);
    }
  }
  for (const event of store.events as readonly OperationEvent[]) {
    if (event.type !== 'ok' || random.chance(0.4)) continue;
    const steps = (event.value as [string, Json, Json][]).map(([f, key, value], at, all) => {
      const isOwn = all.slice(0, at).some(([other, name]) => other !== 'r' && name === key);
      if (f !== 'r' || (isOwn && random.chance(0.9))) return [f, key, value];
      const known = values.get(key) ?? [];
      const many = random.below(known.length + 1);
      if (workload === 'list-append') return [f, key, many === 0 ? null : known.slice(0, many)];
      return [f, key, many === 0 ? null : known[many - 1]!];
    });
    events[event.index] = { ...event, value: steps };
  }
  return { events };
}

const checkers = { 'list-append': listAppend, 'rw-register': rwRegister };

const OF = seedCount(500, 4_000);

describe.each(['list-append', 'rw-register'] as const)('%s', (workload) => {
  const cases = Array.from({ length: OF }, (_, seed) => {
    const history = careless(workload, randomOf(seed));
    return { seed, history, kept: keptByForce(history) };
  });
  const levels = LEVELS.filter((level) => level in cases[0]!.kept) as readonly (keyof Kept)[];

  test.each(levels)('at the level %s agrees with brute force, on a fifth of bad histories or more', (level) => {
    const checker = checkers[workload]({ level });
    let good = 0;
    let bad = 0;
    let open = 0;
    for (const { seed, history, kept } of cases) {
      // There are good ones enough.
      if (kept[level] && good > 3 * bad) continue;
      const { verdict } = checker.check(history);
      if (kept[level]) good += 1;
      else bad += 1;
      if (verdict === 'inconclusive') open += 1;
      else expect({ seed, verdict }).toEqual({ seed, verdict: kept[level] ? 'pass' : 'fail' });
    }
    expect(bad).toBeGreaterThan(OF / 20);
    expect(bad * 4).toBeGreaterThanOrEqual(good - 4);
    expect(open).toBeLessThan(OF / 20);
  });
});
