import type { TestedPath } from '@qflow/core';
import { expect, test } from 'vitest';
import { EarlierRuns, type Present } from './earlier-runs.ts';

const ORDERS = 'POST /orders';

const path = (more: Partial<TestedPath> = {}): TestedPath => ({
  endpoint: ORDERS,
  id: 'a',
  statements: 'usual',
  code: 'old',
  extent: 'all',
  ...more,
});

/** One run a day. */
const after = (runs: readonly (readonly TestedPath[])[], present: Partial<Present> = {}) =>
  new EarlierRuns(
    runs.map((paths, day) => ({ startedAt: `2027-01-0${day + 1}`, paths })),
    { code: 'old', makes: (_, statements) => statements === 'usual', runsChange: () => false, ...present },
  );

const failed = path({ hasFailed: true });

test.each([
  ['no run', [], 'untried'],
  ['a run that has not reached it', [[path({ extent: 'none' })]], 'untried'],
  ['its best cases', [[path({ extent: 'best' })]], 'unfinished'],
  ['a run that was cut in its further cases', [[path({ extent: 'some' })]], 'cut'],
  ['two such runs', [[path({ extent: 'some' })], [path({ extent: 'some' })]], 'tested'],
  ['all its cases, and a run that was cut', [[path()], [path({ extent: 'some' })]], 'tested'],
  ['all its cases, and a run that has not reached it', [[path()], [path({ extent: 'none' })]], 'tested'],
  ['a failure', [[failed], []], 'failed'],
  ['a failure, and a pass of its best cases', [[failed], [path({ extent: 'best' })]], 'failed'],
  ['a failure, and a pass of all its cases', [[failed], [path()]], 'tested'],
  ['a failure of a path that its fix has removed', [[failed], [path({ id: 'b' })]], 'tested'],
])('the standing of an endpoint after %s', (_, runs, standing) => {
  expect(after(runs).standingOf(ORDERS)).toBe(standing);
});

test.each([
  ['other statements', { code: 'new', makes: () => false }, 'changed'],
  ['other statements, outside of git', { code: undefined, makes: () => false }, 'changed'],
  ['a changed function', { code: 'new', runsChange: () => true }, 'changed'],
  ['a change elsewhere', { code: 'new' }, 'tested'],
  ['other statements on the same code', { makes: () => false }, 'tested'],
])('the standing of a tested path with %s', (_, present, standing) => {
  expect(after([[path()]], present).standingOf(ORDERS, 'a')).toBe(standing);
});

test('a further path of a tested endpoint is untried', () => {
  const earlier = after([[path(), path({ id: 'b', extent: 'none' })]]);

  expect(['a', 'b', 'c'].map((id) => earlier.standingOf(ORDERS, id))).toEqual(['tested', 'untried', 'untried']);
  expect(earlier.describe(ORDERS)).toBeUndefined();
});

test('a tested endpoint has the day of its last run', () => {
  const earlier = after([[path(), path({ endpoint: 'POST /carts' })], [path()]]);

  expect([ORDERS, 'POST /carts'].map((name) => earlier.priorityOf(name).testedAt)).toEqual([
    '2027-01-02',
    '2027-01-01',
  ]);
});

test('the summary learns whether the code has changed since', () => {
  const tested = { name: ORDERS, outcome: 'tested', at: '2027-01-01' };

  expect(after([[path()]]).describe(ORDERS)).toEqual(tested);
  expect(after([[path()]], { code: 'new' }).describe(ORDERS)).toEqual({ ...tested, isOfOtherCode: true });
});
