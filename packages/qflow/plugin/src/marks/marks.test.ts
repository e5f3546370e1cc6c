import type { HistoryEvent } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { markCatalogue, marksOf } from './catalogue.ts';

/** `n1 says view-change {…}`, `kill n1`, `restart n1`, `tear n1`, `wipe n1`, `ok read v1`, `info write v1`, `mismatch`, `phase harm`. */
function historyOf(...lines: string[]) {
  const events = lines.map((line, index): HistoryEvent => {
    const at = { index, time: index * 1e6 };
    const [first = '', second = '', third = '', ...rest] = line.split(' ');
    if (second === 'says') {
      const value = rest.length === 0 ? {} : JSON.parse(rest.join(' '));
      return { ...at, type: 'event', node: first, event: third, value, honest: true };
    }
    if (first === 'phase') return { ...at, type: 'phase', phase: second };
    if (first === 'mismatch') return { ...at, process: 0, type: 'fail', f: 'cas', value: null, error: 'mismatch' };
    if (first === 'ok' || first === 'info') return { ...at, process: 0, type: first, f: second, value: third };
    const f = first === 'tear' || first === 'wipe' ? `disks.${first}` : `processes.${first}`;
    return { ...at, process: 'nemesis', type: 'info', f, value: { node: second }, phase: 'invoked' };
  });
  return { events };
}

const halfSent = '{"event":"proposal-half-sent","nth":1}';
const started = ['n1', 'n2', 'n3', 'n4'].map((node) => `${node} says started {"view":0}`);

/** For each mark a history that reaches it, and one that comes close and does not. */
const cases: Readonly<Record<string, readonly [readonly string[], readonly string[]]>> = {
  'leader-died-half-sent': [
    [`n1 says armed-stop ${halfSent}`, 'kill n1'],
    [`n1 says armed-stop ${halfSent}`, 'n1 says finalized', 'kill n1'],
  ],
  'two-leaders-died-half-sent': [
    [`n1 says armed-stop ${halfSent}`, 'kill n1', `n2 says armed-stop ${halfSent}`, 'kill n2'],
    [`n1 says armed-stop ${halfSent}`, 'kill n1', 'kill n2'],
  ],
  'view-change-while-down': [
    ['kill n1', 'n2 says view-change'],
    ['kill n1', 'n1 says started {"view":1}', 'n2 says view-change'],
  ],
  'view-change-while-all-run': [
    ['kill n1', 'restart n1', 'n2 says view-change'],
    ['kill n1', 'n2 says view-change'],
  ],
  'leader-skipped-and-back': [
    ['n1 says leader-skipped', 'n1 says leader-returned'],
    ['n1 says leader-returned', 'n1 says leader-skipped'],
  ],
  'caught-up-after-restart': [
    ['kill n1', 'n1 says started {"view":1}', 'n1 says catch-up'],
    ['kill n1', 'restart n1', 'n2 says catch-up'],
  ],
  'caught-up-while-another-was-down': [
    ['kill n1', 'n2 says catch-up'],
    ['kill n1', 'restart n1', 'n2 says catch-up'],
  ],
  'died-while-catching-up': [
    ['kill n1', 'restart n1', 'n2 says finalized', 'kill n1'],
    ['kill n1', 'restart n1', 'n1 says finalized', 'kill n1'],
  ],
  'back-within-its-view': [
    ['n1 says view-entered {"view":7}', 'kill n1', 'n1 says started {"view":7}'],
    ['n1 says view-entered {"view":7}', 'kill n1', 'n2 says view-entered {"view":8}', 'n1 says started {"view":7}'],
  ],
  'observed-and-voted-again': [
    ['n1 says observing', 'n1 says voting'],
    ['n1 says observing', 'n2 says voting'],
  ],
  'view-change-while-a-snapshot-was-in-flight': [
    ['n1 says sync-started', 'n2 says view-change', 'n1 says sync-finished'],
    ['n1 says sync-started', 'n1 says sync-finished', 'n2 says view-change'],
  ],
  'started-over-a-torn-log': [
    ['kill n1', 'tear n1', 'n1 says started {"view":1}'],
    ['kill n1', 'tear n1', 'restart n2'],
  ],
  'synced-from-nothing': [
    ['kill n1', 'wipe n1', 'restart n1'],
    ['kill n1', 'wipe n1'],
  ],
  'served-with-as-many-down-as-tolerated': [
    [...started, 'kill n1', 'ok read v1'],
    [...started, 'kill n1', 'restart n1', 'ok read v1'],
  ],
  'unknown-outcome-took-effect': [
    ['info write v1', 'ok read v1'],
    ['info write v1', 'ok read v2'],
  ],
  'lost-the-race': [
    ['phase harm', 'mismatch', 'phase heal'],
    ['mismatch', 'phase harm', 'phase heal', 'mismatch'],
  ],
};

test('every mark has a history that reaches it and one that does not', () => {
  expect(Object.keys(cases)).toEqual(markCatalogue.map(({ name }) => name));
  expect(new Set(markCatalogue.map(({ meaning }) => meaning)).size).toBe(markCatalogue.length);
});

test.each(Object.entries(cases))('%s', (name, [reaching, close]) => {
  expect(marksOf(historyOf(...reaching))).toContain(name);
  expect(marksOf(historyOf(...close))).not.toContain(name);
});

test('a silent run reaches none', () => {
  expect(marksOf(historyOf())).toEqual([]);
});
