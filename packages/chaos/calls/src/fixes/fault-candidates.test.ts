import { expect, test } from 'vitest';
import type { Occurrence } from '../findings/occurrence.ts';
import type { Call } from '../instruments/trace/call.ts';
import { sqlCalls } from '../testing/sql-calls.ts';
import { candidatesOfFault } from './fault-candidates.ts';

const [stamp, order, invoice] = ['update users set seen = ?', 'insert into orders', 'insert into invoices'] as const;
const subject = { noise: { stamps: [{ table: 'users' }] } };

const changesOf = (calls: readonly Call[]) =>
  candidatesOfFault({
    subject,
    requests: [{ calls }],
    violation: { rule: 'half-done', left: [] },
  } as unknown as Occurrence)
    .flatMap(({ changes }) => changes)
    .map(({ call, last }) => [call.shape, last?.shape]);

test('one transaction goes around the writes, but not around an earlier stamp', () => {
  expect(changesOf(sqlCalls(stamp, order, invoice))).toEqual([[order, invoice]]);
});

test('writes that share a transaction get none', () => {
  expect(changesOf(sqlCalls('begin', order, invoice, 'commit'))).toEqual([]);
});
