import type { TracedCall } from '@qflow/core';
import { expect, test } from 'vitest';
import { Uncommitted } from './uncommitted.ts';

/** @param calls of one connection, each as its period and its kind */
function periodsOf(...calls: readonly string[]): readonly string[] {
  const uncommitted = new Uncommitted<string>();
  for (const [period, kind] of calls.map((call) => call.split(' '))) {
    const isInTransaction = kind !== 'commit' && kind !== 'rollback';
    uncommitted.note({ connection: 1, kind, isInTransaction } as TracedCall, period!);
  }
  return [...uncommitted.periods];
}

test('a request lies inside a transaction that its test rolls back, or never ends', () => {
  expect(periodsOf('test begin', 'request write', 'test rollback')).toContain('request');
  expect(periodsOf('test begin', 'test write', 'request read')).toContain('request');
});

test("a request's own rollback, late work and a poll are no transactions of a test", () => {
  expect(periodsOf('request begin', 'request write', 'request rollback')).toEqual([]);
  expect(periodsOf('first begin', 'second write', 'third commit')).toEqual([]);
  expect(periodsOf('test begin', 'request read', 'test rollback')).toEqual([]);
});
