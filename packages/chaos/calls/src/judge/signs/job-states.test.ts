import { expect, test } from 'vitest';
import { judgeJobState } from './job-states.ts';

const shown = (fields: object) => new Map(Object.entries(fields).map(([path, value]) => [path, String(value)]));
const statesOf = (...all: readonly object[]) => ({
  passing: all.slice(0, -1).map(shown),
  ends: all.slice(-1).map(shown),
});

const named = statesOf({ step: 'new', error: null }, { step: 'running', error: null }, { step: 'done', error: null });
const flagged = statesOf({ isReady: false, error: null, tries: 0 }, { isReady: true, error: null, tries: 1 });
const numbered = statesOf({ status: 0, percent: 0 }, { status: 1, percent: 99 });

test.each([
  [{ step: 'failed', error: 'no disk' }, named, 'failed'],
  [{ step: 'running', error: 'no disk' }, named, [['step', 'running']]],
  [{ step: 'retrying' }, named, [['step', 'retrying']]],
  [{ step: 'done' }, named, []],
  [{}, named, []],
  [{ isReady: false, error: 'no disk' }, flagged, 'failed'],
  [{ isReady: false, error: null, tries: 3 }, flagged, [['isReady', 'false']]],
  [{ url: null }, statesOf({ url: null }, { url: '/a.png' }), [['url', 'empty']]],
  [{ views: 0 }, statesOf({ views: 0 }, { views: 1 }), []],
  [{ status: 2, percent: 0 }, numbered, [['status', '2']]],
  [{ status: 2, percent: 0, why: 'no disk' }, numbered, 'failed'],
  [{ step: 'backoff' }, named, [['step', 'backoff']]],
  [{ step: 'retry_exhausted' }, named, 'failed'],
  [{ status: 0, percent: 40 }, numbered, [['status', '0']]],
])('a job whose read shows %j', (found, states, end) => {
  expect(judgeJobState(shown(found), states)).toEqual(end);
});
