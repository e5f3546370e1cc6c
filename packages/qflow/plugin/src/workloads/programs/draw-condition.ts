import type { Json } from '@qflow/checkers';
import type { Random } from '@qflow/ports';

/** What every program is started with. */
export const programInput = { two: 2, ten: 10, word: 'banana', list: [1, [2], { a: 3 }], record: { a: 1, b: [2] } };

/** What stands at a path, how it relates to a value, and whether it does. Edges mostly. */
const comparisons: readonly (readonly [path: string, is: string, value: Json, holds: boolean])[] = [
  ['two', 'equal', 2, true],
  ['two', 'equal', '2', false],
  ['two', 'different', 2, false],
  ['two', 'less', 2, false],
  ['two', 'less', 10, true],
  ['two', 'less', '3', false],
  ['two', 'at-most', 2, true],
  ['ten', 'at-most', 2, false],
  ['ten', 'greater', 10, false],
  ['ten', 'greater', 9, true],
  ['ten', 'at-least', 10, true],
  ['two', 'at-least', 10, false],
  ['word', 'less', 'c', true],
  ['word', 'containing', 'anan', true],
  ['word', 'containing', 'nab', false],
  ['list', 'containing', { a: 3 }, true],
  ['list', 'containing', 2, false],
  ['list', 'equal', [1, [2]], false],
  ['list.1.0', 'equal', 2, true],
  ['list.length', 'equal', null, true],
  ['record', 'equal', { b: [2], a: 1 }, true],
  ['record', 'equal', { a: 1, b: [2], c: 3 }, false],
  ['record.c.d', 'different', null, false],
];

/** A condition on that input, and whether it holds. */
export function drawCondition(random: Random, levels = 2): { readonly condition: Json; readonly holds: boolean } {
  const kind = levels === 0 ? 0 : random.between(0, 3);
  if (kind === 0) {
    const [path, is, value, holds] = comparisons[random.between(0, comparisons.length - 1)]!;
    return { condition: { compare: { path: `input.${path}`, is, value } }, holds };
  }
  const [one, other] = [drawCondition(random, levels - 1), drawCondition(random, levels - 1)];
  if (kind === 1) return { condition: { not: one.condition }, holds: !one.holds };
  const both = [one.condition, other.condition];
  return kind === 2
    ? { condition: { all: both }, holds: one.holds && other.holds }
    : { condition: { any: both }, holds: one.holds || other.holds };
}
