import { expect, test } from 'vitest';
import { Grader } from '../../instruments/effects/grader.ts';
import { Masks } from '../../instruments/effects/masks.ts';
import { REPLACED } from '../../instruments/state/stores.ts';
import { added, calls } from '../../testing/shorthand.ts';
import { judgeAcknowledged, judgeUnacknowledged } from './oracle.ts';

const result = added('results');
const job = { ...added('job announce'), store: { service: REPLACED.name, protocol: 'http' } } as const;
const whole = new Masks().linesOf([result, job]);
const withoutJob = new Masks().linesOf([result]);
const trace = calls('begin', 'write results', 'commit');

const expecting = (compared: readonly string[] = []) => ({
  whole,
  none: [],
  twice: whole,
  calls: trace,
  grader: new Grader({ after: 'fault', outcomes: [whole], compared }),
});

test('a request that fails between its commit and its job gets no note', () => {
  expect(judgeUnacknowledged(withoutJob, expecting(), trace)).toEqual([]);
});

test('that job still counts where the request reports success, or where "compare" names it', () => {
  expect(judgeAcknowledged(withoutJob, expecting())).toMatchObject([{ rule: 'minor-difference' }]);
  expect(judgeUnacknowledged(withoutJob, expecting(['job announce']), trace)).not.toEqual([]);
});
