import { type At, historyAt, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { resumesSync } from './resumes-sync.ts';

const resumedAndFinished: readonly At[] = [
  [0, said('n2', 'sync-resumed', { height: 50, have: 3 })],
  [1, said('n2', 'sync-finished')],
];

test.each([
  [74, 'fail'],
  [75, 'pass'],
])('a node that was fetching snapshot 75, and starts again at height %i without it: %s', (height, verdict) => {
  const history = historyAt(
    ...resumedAndFinished,
    [2, said('n1', 'sync-started', { height: 75 })],
    [3, said('n1', 'chunk', { index: 7 })],
    [4, said('n1', 'started', { height })],
  );
  expect(resumesSync().check(history).verdict).toBe(verdict);
});
