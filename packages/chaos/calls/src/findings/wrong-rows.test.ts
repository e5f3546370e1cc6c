import { expect, test } from 'vitest';
import { calls } from '../testing/shorthand.ts';
import type { Occurrence } from './occurrence.ts';
import { lastWriter } from './wrong-rows.ts';

test.each([
  ['has waited for its lock', 7, 'save'],
  ['has ended before that commit began', 4, 'ping'],
])('a write is traced before a commit, and %s', (_, endNs, expected) => {
  const write = { ...calls('write checks')[0]!, startNs: 1, endNs };
  const commit = { ...calls('begin', 'write checks', 'commit')[2]!, startNs: 5, endNs: 8 };
  const steps = [write, commit].map((call, lane) => ({ call, lane, kind: 'call' }));
  const occurrence = { steps, requests: [{ name: 'save' }, { name: 'ping' }] } as unknown as Occurrence;

  expect(lastWriter(occurrence, [{ table: 'checks' }])).toBe(expected);
});
