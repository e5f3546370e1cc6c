import { expect, test } from 'vitest';
import { withLogs } from './log-evidence.ts';

test('a failure gets the lines that name its item and the errors of its moment, each message once', () => {
  const lines = [
    [1, 'Error: long ago'],
    [10, 'GET / 200'],
    [10, '\u001b[31mError: connection 1 lost\u001b[0m'],
    [10, '    at handleError (pool.js:4)'],
    [10, '    _connectionError: false,'],
    [10, '    _events: [Object: null prototype] { error: [Function (anonymous)] },'],
    [11, 'Error: connection 2 lost'],
    [30, 'dropped job k7'],
  ] as const;
  const logs = new Map([['web', lines.map(([seconds, text]) => ({ timeNs: seconds * 1e9, text }))]]);

  const { evidence } = withLogs(
    { name: 'kept', verdict: 'fail', evidence: [{ time: 10e9, key: 'k7' }] },
    { events: [] },
    logs,
  );

  expect(evidence.slice(1)).toMatchObject([
    { node: 'web', text: 'Error: connection 1 lost' },
    { text: 'dropped job k7' },
  ]);
});
