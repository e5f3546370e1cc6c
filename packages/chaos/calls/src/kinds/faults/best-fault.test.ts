import { expect, test } from 'vitest';
import { calls } from '../../testing/shorthand.ts';
import { bestFaultAmong, faultsAt } from './plan.ts';

test.each([
  ['one transaction', ['begin', 'write orders', 'write lines', 'commit'], 'commit'],
  ['two writes', ['read orders', 'write orders', 'write lines'], 'write lines'],
  ['a stamp before a transfer', ['write seen', 'write balance_a', 'write balance_b'], 'write balance_b'],
  ['a log after a transfer', ['write balance_a', 'write balance_b', 'write log'], 'write balance_b'],
  ['a charge before its record', ['POST /charges', 'begin', 'write orders', 'commit'], 'commit'],
])('the best fault of %s', (_, shapes, shape) => {
  const all = calls(...shapes);

  expect(bestFaultAmong(faultsAt(all), all)).toMatchObject({ fault: 'error', point: { shape } });
});
