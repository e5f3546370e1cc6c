import { expect, test } from 'vitest';
import { protocols } from './catalogue.ts';
import { readers } from './readers/index.ts';

test('exactly the protocols that store have a reader', () => {
  const storing = protocols.filter(({ traits }) => traits.effect === 'stores').map(({ name }) => name);
  expect(Object.keys(readers).sort()).toEqual(storing.sort());
});
