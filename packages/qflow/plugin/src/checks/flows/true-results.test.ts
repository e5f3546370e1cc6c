import { type At, end, historyAt, invoke } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { trueResults } from './true-results.ts';

const started = (process: number, mark: string, type: 'ok' | 'fail' | 'info' = 'ok'): At[] => {
  const start = { f: 'start', key: 'marks', value: { mark, log: 'log-1' } };
  return [
    [process, invoke(process, start)],
    [process, end(process, type, { ...start, ...(type === 'ok' ? { value: 'execution' } : {}) })],
  ];
};
const read = (value: string | null): At[] => [
  [50, invoke(50, { key: 'log-1' })],
  [51, end(50, 'ok', { key: 'log-1', value })],
];
const verdictOf = (...events: readonly At[]) => trueResults().check(historyAt(...events));

test('passes when logs hold what the steps of executions come to, also of those of which nobody heard', () => {
  expect(verdictOf(...started(1, 'm1'), ...started(2, 'm2', 'info'), ...read('m1.a m2.a m1.b '))).toEqual({
    verdict: 'pass',
    measured: [{ judged: 3 }],
  });
});

test.each(['false-7', 'm1.d', 'm2.a', 'm3.a'])('fails when %s stands there', (mark) => {
  expect(verdictOf(...started(1, 'm1'), ...started(3, 'm3', 'fail'), ...read(`m1.a ${mark} `))).toMatchObject({
    verdict: 'fail',
    reason: `"${mark}" stands in "log-1", and no step that was asked for comes to that`,
  });
});

test('says nothing when no flow left anything', () => {
  expect(verdictOf(...started(1, 'm1'), ...read(null))).toMatchObject({ verdict: 'inconclusive' });
});
