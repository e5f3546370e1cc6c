import { expect, test } from 'vitest';
import { disputesOf } from './other-events.ts';

const OVERDUE = { state: 'overdue', seats: 1, changed: '2026-01-01T10:00:00Z' };

/** An event that changes these cells of a plan, or removes it. */
const event = (cells?: object) => ({
  changes: [
    {
      service: 'db',
      protocol: 'postgres',
      table: 'plans',
      key: '1',
      before: JSON.stringify(OVERDUE),
      after: cells && JSON.stringify({ ...OVERDUE, ...cells }),
    } as const,
  ],
});

test.each([
  [['plans.state "ended"'], { state: 'running' }, { state: 'ended' }],
  [['plans'], { state: 'running' }, undefined],
  [[], { state: 'running' }, { state: 'running' }],
  [[], { state: 'running' }, { seats: 2 }],
  [[], { changed: '2026-01-02T10:00:00Z' }, { changed: '2026-01-03T10:00:00Z' }],
  [[], undefined, undefined],
])('%j are disputed between %j and %j', (disputes, own, other) => {
  expect(disputesOf(event(own), event(other))).toEqual(disputes);
});
