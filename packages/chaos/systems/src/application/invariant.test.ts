import type { HistoryEvent } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { invariant } from './invariant.ts';

const exit = (event: string, code: number) => ({
  type: 'event',
  event,
  value: { code, summary: `exited with ${code}` },
});

function verdictOf(codeBefore: number, codeAtEnd: number) {
  const fault = { process: 'nemesis', type: 'info', phase: 'proved' };
  const events = [exit('invariant-before-faults', codeBefore), fault, exit('invariant', codeAtEnd)];
  return invariant().check({ events: events as unknown as HistoryEvent[] });
}

test('a violation from before the first fault says that no fault was needed', () => {
  expect(verdictOf(1, 1)).toMatchObject({ verdict: 'fail', reason: expect.stringMatching(/^no fault was needed/) });
  expect(verdictOf(0, 1)).toMatchObject({ verdict: 'fail', reason: 'the command exited with 1' });
});

test('only the end decides', () => {
  expect(verdictOf(1, 0).verdict).toBe('pass');
});
