import type { Json } from '@qflow/ports';
import { expect, test } from 'vitest';
import { newBoxMemory, OutcomeBox } from './outcome-box.ts';

const completed = (output: Json) => ({
  outcome: 'completed' as const,
  output,
  effects: [],
  encoding: Uint8Array.of(0, 10, 255),
  used: { fuel: 1, memoryBytes: 2, outputBytes: 3 },
});

function ends(): readonly [putting: OutcomeBox, taking: OutcomeBox] {
  const memory = newBoxMemory();
  return [new OutcomeBox(memory), new OutcomeBox(memory)];
}

test('outcomes come out as they went in, once and in their order', () => {
  const [putting, taking] = ends();
  const outcomes = ['two\nlines', 'ä😀', '\ud800', JSON.parse('{"__proto__": 1}'), 1e-320].map(completed);
  expect(taking.take()).toBeUndefined();
  for (const outcome of outcomes) expect(putting.put(outcome)).toBe(true);

  expect(outcomes.map(() => taking.take())).toStrictEqual(outcomes);
  expect(taking.take()).toBeUndefined();
});

test('a full box takes no part of an outcome, and has room again once it is cleared', () => {
  const [putting, taking] = ends();
  // It would fit, were it counted in characters.
  const large = completed('ä'.repeat(40_000));

  expect([putting.put(large), putting.put(large)]).toEqual([true, false]);
  expect([taking.take(), taking.take()]).toEqual([large, undefined]);
  taking.clear();
  expect(putting.put(large)).toBe(true);
  expect(taking.take()).toEqual(large);
});
