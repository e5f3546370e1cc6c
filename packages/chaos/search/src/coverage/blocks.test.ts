import { expect, test } from 'vitest';
import { Blocks } from './blocks.ts';

const script = (...ranges: readonly (readonly [start: number, end: number, count: number])[]) => [
  {
    url: 's',
    functions: [{ ranges: ranges.map(([startOffset, endOffset, count]) => ({ startOffset, endOffset, count })) }],
  },
];

test('a block that V8 leaves out ran as often as the one around it', () => {
  const blocks = new Blocks();
  const counted = (...ranges: Parameters<typeof script>) => Object.fromEntries(blocks.countsIn(script(...ranges)));

  expect(counted([0, 90, 5], [10, 40, 2], [20, 30, 0])).toEqual({ 's:0': 5, 's:10': 2 });
  expect(counted([0, 90, 7], [10, 40, 3])).toEqual({ 's:0': 7, 's:10': 3, 's:20': 3 });
});
