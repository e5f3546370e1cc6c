import { expect, test } from 'vitest';
import { Masks } from '../../instruments/effects/masks.ts';
import { REPLACED } from '../../instruments/state/stores.ts';
import { added, calls } from '../../testing/shorthand.ts';
import { judge } from '../judge.ts';

const result = added('results');
const job = { ...added('job announce'), store: { service: REPLACED.name, protocol: 'http' } } as const;
const whole = new Masks().linesOf([result, job]);
const withoutJob = new Masks().linesOf([result]);
const trace = calls('begin', 'write results', 'commit');

const failed = {
  of: 'failure',
  runs: { whole, none: [], twice: whole, calls: trace },
  found: withoutJob,
  trace,
} as const;

test('a request that fails between its commit and its job gets no note', () => {
  expect(judge(failed)).toEqual([]);
});

test('that job still counts where the request reports success, or where "compare" names it', () => {
  expect(judge({ ...failed, of: 'success' })).toMatchObject([{ rule: 'minor-difference' }]);
  expect(judge({ ...failed, roles: { compared: ['job announce'] } })).not.toEqual([]);
});
