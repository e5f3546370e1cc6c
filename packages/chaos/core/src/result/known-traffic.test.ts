import { expect, test } from 'vitest';
import { KnownTraffic } from './known-traffic.ts';

const pairing = { endpoint: 'POST /a', path: '1' };

function knownWith(suites: string[], isPartial: boolean): KnownTraffic {
  const tested = [{ endpoint: 'POST /a', paths: [{ id: '1', suites }] }];
  return new KnownTraffic({ tested, untested: [], isUpdated: false }, ['POST /a'], isPartial);
}

test('a path that has had only its races counts as untested for faults', () => {
  const known = knownWith(['races'], false);

  expect([known.untestedIn(pairing, 'races'), known.untestedIn(pairing, 'calls')]).toEqual([undefined, 'path']);
});

test.each([
  [['races'], true, 'calls', true],
  [['races'], true, 'races', false],
  [['races'], false, 'calls', false],
  [['calls', 'races'], true, 'calls', false],
])(
  'after %j, a run (timed: %s) with a new finding in %s may only have come further: %s',
  (suites, isPartial, suite, is) => {
    expect(knownWith(suites, isPartial).isBeyondItsTime(pairing, suite)).toBe(is);
  },
);
