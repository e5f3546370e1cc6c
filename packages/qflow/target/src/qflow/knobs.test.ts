import { expect, test } from 'vitest';
import { knobs, withKnobs } from './knobs.ts';

test('what is not turned stays as it is', () => {
  expect(Object.values(withKnobs()).flatMap(Object.keys)).toEqual([]);
  expect(Object.values(withKnobs({ unheardOf: 1 })).flatMap(Object.keys)).toEqual([]);
});

test.each(knobs)('%s changes a setting', (knob) => {
  expect(withKnobs({ [knob]: 0 })).not.toEqual(withKnobs({ [knob]: 1 }));
});
