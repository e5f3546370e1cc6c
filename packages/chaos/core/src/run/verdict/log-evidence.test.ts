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

const linesAt = (seconds: number, ...texts: string[]) => texts.map((text) => ({ timeNs: seconds * 1e9, text }));

test('an item is found by the id that the application gave it, and bystanders add no plain lines', () => {
  const write = { time: 10e9, key: 'k7', node: 'web', exchange: { 'write.task-id': '596b9643-afd8' } };
  const logs = new Map([
    ['worker', linesAt(10, 'Task [596b9643-afd8] received', 'Heartbeat')],
    ['queue', linesAt(10, 'Background saving started')],
  ]);

  const { evidence } = withLogs({ name: 'kept', verdict: 'fail', evidence: [write] }, { events: [] }, logs);

  expect(evidence.slice(1)).toMatchObject([{ node: 'worker', text: 'Task [596b9643-afd8] received' }]);
});

const exited = (workerLog: ReturnType<typeof linesAt>, said = '"bye"') =>
  withLogs(
    {
      name: 'lives',
      verdict: 'fail',
      reason: `worker exited by itself: it ended with exit code 1; it said ${said}`,
      evidence: [{ type: 'event', event: 'process-exited', node: 'worker', time: 60e9 }],
    },
    { events: [] },
    new Map([
      ['web', linesAt(60, 'Error: connection lost')],
      ['worker', workerLog],
    ]),
  );

test('a process that exited is quoted with its stack, also after a slow shutdown', () => {
  const { reason, evidence } = exited([...linesAt(55, 'TypeError: bad', '    at job (a.js:1)'), ...linesAt(59, 'bye')]);

  expect(reason).toBe('worker exited by itself: it ended with exit code 1; it said "TypeError: bad"');
  expect(evidence.slice(1)).toMatchObject([
    { node: 'worker', text: 'TypeError: bad', isStack: true },
    { node: 'worker', text: 'at job (a.js:1)', isStack: true },
  ]);
});

test('without a recent stack its last lines are quoted, and none of its next start', () => {
  const old = linesAt(5, 'TypeError: bad', '    at job (a.js:1)');
  const { evidence } = exited([...old, ...linesAt(59, 'bye'), ...linesAt(62, 'starting')]);

  expect(evidence.slice(1)).toEqual([{ type: 'log', node: 'worker', time: 59e9, text: 'bye' }]);
});

test('the reason keeps the stream that has the error, and drops the other', () => {
  const stack = linesAt(59, 'TypeError: bad', '    at job (a.js:1)');

  expect(exited(stack, '"TypeError: bad" (w.err) and "Welcome" (w.out)').reason).toMatch(
    /said "TypeError: bad" \(w\.err\)$/,
  );
});
