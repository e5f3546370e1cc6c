import { expect, test } from 'vitest';
import { Distiller } from './distiller.ts';

type Tried = readonly [world: string, events: number, code: Readonly<Record<string, number>>];

function bestOf(count: number, tried: readonly Tried[]): readonly string[] {
  const distiller = new Distiller<string>();
  for (const [world, events, code] of tried) {
    distiller.add(world, { events, features: [], code: new Map(Object.entries(code)) });
  }
  return distiller.best(count);
}

const usual = (count: number): readonly Tried[] => Array.from({ length: count }, () => ['usual', 100, { vote: 50 }]);

test('a world that ran rare code comes before those that ran much common code', () => {
  expect(bestOf(2, [...usual(200), ['busy', 100, { vote: 900 }], ['rare', 100, { vote: 1, sync: 1 }]])).toEqual([
    'rare',
    'busy',
  ]);
});

test('of two worlds with the same rare code the shorter comes first, and one with other rare code comes between them', () => {
  const rare: readonly Tried[] = [
    ['long', 120, { sync: 1 }],
    ['other', 150, { repair: 1 }],
    ['short', 100, { sync: 1 }],
  ];

  expect(bestOf(3, [...usual(200), ...rare])).toEqual(['short', 'other', 'long']);
});

test('an early world with rare code outlasts thousands of usual ones', () => {
  expect(bestOf(1, [['rare', 100, { sync: 1 }], ...usual(3_000)])).toEqual(['rare']);
});

test('there are no more than were tried', () => {
  expect([bestOf(5, usual(2)), bestOf(5, [])]).toEqual([['usual', 'usual'], []]);
});
