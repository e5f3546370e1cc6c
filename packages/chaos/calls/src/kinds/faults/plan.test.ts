import { expect, test } from 'vitest';
import { calls } from '../../testing/shorthand.ts';
import { faultsAt } from './plan.ts';

test('a durable call gets every fault, and each other call an error', () => {
  const all = calls('begin', 'read cards', 'read users', 'write cards', 'write lines', 'write lines', 'commit');
  const telling = faultsAt(all).filter(({ isEquivalent }) => !isEquivalent);

  expect(all.map((call) => telling.flatMap(({ point, fault }) => (point === call ? fault : [])).join(' '))).toEqual([
    'cut',
    'error cut',
    'error',
    'error cut',
    'error',
    '',
    'error cut lost killed outage',
  ]);
});
