import { expect, test } from 'vitest';
import { seedCount } from '../../../../../../tests/support/seeds.ts';
import { spendingOf } from '../../budget/budget.ts';
import type { Json } from '../../history/history.ts';
import { type Operation, operations } from '../../history/operations.ts';
import { linearizableHistory, registerScript, type Script, withLies } from '../../testing/object-histories.ts';
import { randomOf } from '../../testing/random.ts';
import { linearizable } from '../linearizable.ts';
import { callsOf, type Model } from '../models/model.ts';
import { register } from '../models/register.ts';
import { problemOf } from '../search/problem.ts';
import { search } from '../search/search.ts';
import { casChains } from './cas-chains.ts';

const model = register() as Model;

/** A compare-and-set mostly expects the current value, and else one that is written near it. */
function uniqueValues(): Script<Json> {
  const { act } = registerScript(0);
  let current: Json = null;
  return {
    initial: null,
    ask(random, number) {
      if (random.chance(0.35)) return { f: 'read', value: null };
      if (random.chance(0.3)) return { f: 'write', value: number };
      return { f: 'cas', value: [random.chance(0.7) ? current : number + 2 - random.below(6), number] };
    },
    act(state, f, value) {
      const after = act(state, f, value);
      current = after.state;
      return after;
    },
  };
}

function searched(all: readonly Operation[]): boolean | undefined {
  const { kept, calls } = callsOf(model, all);
  return search(problemOf(model, kept, calls), model, spendingOf({})).linearizable;
}

test('chains agree with the search, and their evidence is a violation by itself', () => {
  const seeds = seedCount(3_000, 100_000);
  let violations = 0;
  for (let seed = 0; seed < seeds; seed += 1) {
    const random = randomOf(seed);
    const shape = { operations: 4 + random.below(20), clients: 1 + random.below(6), crashRate: random.below(4) * 0.08 };
    const all = operations(withLies(linearizableHistory(uniqueValues(), shape, random), random.below(3), random));
    const { kept, calls } = callsOf(model, all);
    const decision = casChains(kept, calls, null)!;

    expect(decision.linearizable, `seed ${seed}`).toBe(searched(all));
    if (decision.linearizable) continue;
    violations += 1;
    expect(searched(decision.operations), `seed ${seed}`).toBe(false);
  }
  expect(violations).toBeGreaterThan(seeds / 5);
  expect(violations).toBeLessThan(seeds / 2);
});

test('200 clients with many unknown outcomes get a verdict within a small budget', () => {
  const random = randomOf(1);
  const sound = linearizableHistory(uniqueValues(), { operations: 3_000, clients: 200, crashRate: 0.05 }, random);
  const checker = linearizable({ budget: { steps: 1_000 } });

  expect(checker.check(sound).verdict).toBe('pass');
  expect(checker.check(withLies(sound, 5, random)).verdict).toBe('fail');
});
