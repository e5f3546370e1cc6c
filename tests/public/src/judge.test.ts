import { expect, test } from 'vitest';
import { judge, judgeFix } from './judge.ts';
import type { Labels } from './labels.ts';
import { summaryOf } from './summary.ts';

const labels: Labels = {
  bug: { endpoint: 'POST /pay', label: 'worth fixing', reason: 'It pays twice.' },
  stray: { endpoint: 'POST /login', label: 'harmless', reason: 'The row expires.' },
};
const bug = { id: 'bug', status: 'new', check: 'serial-order', title: 'both succeed', places: [{ line: 7 }] };
const stray = { ...bug, id: 'stray', places: [{ function: 'login' }] };
const warning = { ...bug, id: 'minor', status: 'warning' };
const untested = { outcome: 'untested', cases: 0 };
const result = {
  run: { durationMs: 9000 },
  summary: { aborted: 0 },
  exitCode: 1,
  endpoints: [{ outcome: 'failed', cases: 5 }, { outcome: 'passed', cases: 3 }, untested],
  findings: [bug, stray, warning],
};
const lost = 'bug of POST /pay is worth fixing, and was lost';

test('a run passes with its labelled failures, and a warning needs no label', () => {
  expect(judge(result, labels)).toMatchObject({ problems: [], notes: [] });
});

test('a harmless failure may go away', () => {
  expect(judge({ ...result, findings: [bug] }, labels)).toMatchObject({
    problems: [],
    notes: ['stray of POST /login is harmless, and did not fail'],
  });
});

test.each([
  ['a bug is lost', { findings: [stray] }, lost],
  ['a bug only warns', { findings: [{ ...bug, status: 'warning' }] }, lost],
  ['a failure has no label', { findings: [bug, { ...bug, id: 'other' }] }, 'other has no label: both succeed'],
  ['it has judged no endpoint', { endpoints: [untested] }, 'no endpoint has a verdict'],
  ['its traffic breaks', { findings: [bug, { ...warning, check: 'whole-traffic' }] }, 'the recording is incomplete'],
  ['it aborts', { summary: { aborted: 1 } }, 'the run did not end cleanly'],
  ['it is interrupted', { exitCode: 130 }, 'the run did not end cleanly'],
])('a run fails when %s', (_, change, problem) => {
  expect(judge({ ...result, ...change }, labels).problems).toEqual([problem]);
});

test('a bug that maintainers have fixed may be an error that only warns, and has to be gone with the fix', () => {
  const twin: Labels = { bug: { ...labels.bug!, fixedIn: 'shop==2' } };
  const warned = (level: string) => ({ ...result, findings: [{ ...bug, status: 'warning', level }] });
  const fixed = { ...result, findings: [], endpoints: [{ name: 'POST /pay', outcome: 'passed', cases: 3 }] };

  expect(['error', 'note'].map((level) => judge(warned(level), twin).problems)).toEqual([[], [lost]]);
  expect(
    [fixed, { ...fixed, findings: [bug] }, { ...fixed, endpoints: [] }].map((one) => judgeFix(one, twin, 'shop==2')),
  ).toEqual([[], ['bug is still reported in shop==2, which fixes it'], ['POST /pay has no verdict in shop==2']]);
});

test.each([undefined, {}])('a run with the result %o fails, also without a bug to lose', (none) => {
  expect(judge(none, {})).toEqual({ problems: ['the run ended without a readable result'], notes: [] });
});

test('the summary has the figures of each application, and their total', () => {
  const runs = new Map([
    ['shop', judge(result, labels).figures!],
    ['blog', judge(result, {}).figures!],
  ]);

  expect(summaryOf(runs).replaceAll(/ +/g, ' ').split('\n').slice(2)).toEqual([
    '| shop | 2 of 3 | 8 | 1 | 1 | 0 | 0 | 1 | 1 of 2 | 9 | 4.5 |',
    '| blog | 2 of 3 | 8 | 0 | 0 | 0 | 2 | 1 | 1 of 2 | 9 | 4.5 |',
    '| total | 4 of 6 | 16 | 1 | 1 | 0 | 2 | 2 | 2 of 4 | 18 | 4.5 |',
  ]);
});
