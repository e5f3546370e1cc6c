import { historyFrom } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { answersUnderstood, NOT_UNDERSTOOD } from './understood.ts';

const after = (error: string) =>
  historyFrom([
    { process: 0, type: 'invoke', f: 'write', key: 'r1', value: 'v1', time: 1 },
    { process: 0, type: 'info', f: 'write', key: 'r1', value: 'v1', time: 2, error },
  ]);

test('one answer that nobody understands leaves the run open, and is shown', () => {
  expect(answersUnderstood().check(after(`${NOT_UNDERSTOOD}: PUT /r1 was answered with 303 See Other`))).toEqual({
    verdict: 'inconclusive',
    reason: 'PUT /r1 was answered with 303 See Other',
  });
  expect(answersUnderstood().check(after('503 Service Unavailable'))).toMatchObject({ verdict: 'pass' });
});
