import { expect, test } from 'vitest';
import { type OutputEnd, quoteOutput } from '../../cluster/output-end.ts';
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

const welcome = { lines: ['Welcome'], file: 'w.out' };
const exited = (workerLog: ReturnType<typeof linesAt>, output: OutputEnd[] = [{ lines: ['bye'] }]) =>
  withLogs(
    {
      name: 'lives',
      verdict: 'fail',
      reason: `worker exited by itself: it ended with exit code 1${quoteOutput(output)}`,
      evidence: [{ type: 'event', event: 'process-exited', node: 'worker', time: 60e9, value: { output } }],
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

  expect(exited(stack, [{ lines: ['TypeError: bad'], file: 'w.err' }, welcome]).reason).toMatch(
    /said "TypeError: bad" \(w\.err\)$/,
  );
});

const stderrAt = (seconds: number, ...texts: string[]) =>
  linesAt(seconds, ...texts).map((line) => ({ ...line, isStderr: true }));
const handled = ['RangeError: handled', '    at handled (a.js:1)'];
const uncaught = (...texts: string[]) => ['a.js:2', '  throw it;', '  ^', '', ...texts, '', 'Node.js v22.1.0'];
const traceback = (error: string) => ['Traceback (most recent call last):', '  File "a.py", line 2, in job', error];
const frame = '    at job (a.js:2)';

test.each([
  ['Error | at job (a.js:2)', [linesAt(59, ...handled), stderrAt(59, ...uncaught('Error', frame))]],
  [
    'Error | parent: error: refused',
    [stderrAt(59, ...handled, ...uncaught('Error', `${frame} {`, '  parent: error: refused', `  ${frame}`, '}'))],
  ],
  ['error: in lower case', [stderrAt(59, ...handled, 'error: in lower case', frame)]],
  ['a thrown text', [stderrAt(59, ...handled, ...uncaught('a thrown text'))]],
  ['KeyError', [stderrAt(59, ...traceback('OSError: handled'), ...traceback('KeyError')), linesAt(59.1, ...handled)]],
  ['panic: no map', [stderrAt(59, 'panic: no map', '', 'goroutine 1 [running]:'), linesAt(60, ...handled)]],
  ['Error: torn', [stderrAt(59, 'Error: torn'), linesAt(59, ...handled), stderrAt(59.1, frame)]],
  ['Error: on stdout', [stderrAt(58, ...handled), linesAt(59, 'Error: on stdout', frame)]],
  ['Error: logged', [linesAt(59, '[FATAL] giving up', 'Error: logged', frame), stderrAt(59, ...handled)]],
  ['{"level":60,"msg":"gone"}', [linesAt(59, '{"level":60,"msg":"gone"}'), stderrAt(59, ...handled)]],
  ['FATAL no pool', [linesAt(58, ...handled), linesAt(59, 'FATAL no pool')]],
  ['Error: the cause', [linesAt(59, 'Error: the cause', frame, 'FATAL shutting down')]],
])('a crash quotes its fatal error, and no handled one: %s', (error, log) => {
  const { reason, evidence } = exited(log.flat(), [{ lines: ['RangeError: handled'], file: 'w.out' }]);

  expect(reason?.split('; it said ')[1]).toBe(`"${error}"`);
  expect(evidence).toContainEqual(expect.objectContaining({ text: error.split(' | ')[0], isError: true }));
  expect(JSON.stringify(evidence.slice(1))).not.toContain('handled');
});

test('the summary of a finding loses the handled error too, and keeps the file', () => {
  const summary = 'it ended; it said "RangeError: handled | error: gone" (w.err) and "Welcome" (w.out)';
  const output = [{ lines: ['RangeError: handled', 'error: gone'], file: 'w.err' }, welcome];
  const exit = { type: 'event', event: 'process-exited', node: 'worker', time: 60e9, value: { output } };

  const { evidence } = withLogs(
    { name: 'lives', verdict: 'fail', reason: summary, evidence: [exit, { type: 'finding', lanes: [], summary }] },
    { events: [] },
    new Map([['worker', stderrAt(59, ...handled, 'error: gone', frame)]]),
  );

  expect(evidence[1]).toMatchObject({ summary: 'it ended; it said "error: gone" (w.err)' });
});
