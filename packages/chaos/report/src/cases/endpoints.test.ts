import { type EndpointResult, endpointsOf } from '@qflow/core';
import { expect, test } from 'vitest';
import { endpointCounts, endpointGaps } from './endpoints.ts';

const hundred = (keysOf: (place: number) => Partial<EndpointResult> | false) => ({
  endpoints: Array.from(
    { length: 100 },
    (_, place): EndpointResult => ({
      name: `POST /${place}`,
      requests: 1,
      cases: 0,
      outcome: 'skipped',
      cause: 'not-selected',
      ...keysOf(place),
    }),
  ),
});

test('a hundred endpoints of two shards take a line of counts, and a few for each cause', () => {
  const all = endpointsOf([
    hundred((place) => place < 70 && { outcome: 'passed', cause: undefined }),
    hundred((place) => place >= 70 && { outcome: 'untested', cause: 'stream', why: 'it streams', fix: 'Skip it.' }),
  ]);

  expect(endpointCounts(all)).toBe('100 write endpoints: 30 untested; 70 passed');
  expect(endpointGaps(all, 2)).toEqual([
    {
      title: '30 untested (stream)',
      reason: 'stream',
      lines: ['POST /70, POST /71: it streams', 'and 28 more in the report', 'fix: Skip it.'],
    },
  ]);
});
