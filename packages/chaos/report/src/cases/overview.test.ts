import type { EndpointResult, ExperimentResult, PathResult } from '@qflow/core';
import { expect, test } from 'vitest';
import { summary } from '../console/summary.ts';
import { formats } from '../formats/catalogue.ts';
import { failedWith, runWith } from '../testing/runs.ts';
import { overviewOf } from './overview.ts';

const whole = { outcome: 'passed' } as const;
const onlyRaced = { outcome: 'passed', suites: ['races'] } satisfies Partial<PathResult>;
const onlyBest = { outcome: 'passed', extent: 'best' } as const;
const unreached = { outcome: 'skipped', cause: 'no-time' } as const;

type Path = Pick<PathResult, 'outcome' | 'cause' | 'suites' | 'extent'>;

/** It has the outcome of its first path. */
function endpoint(name: string, ...paths: readonly [Path, ...Path[]]): EndpointResult {
  const counts = { requests: 1, cases: 1 };
  const all = paths.map((path, place) => ({ id: `${place}`, effect: 'adds', request: '', ...counts, ...path }));
  return { name, ...counts, outcome: paths[0].outcome, paths: all };
}

function boundedRun(endpoints: EndpointResult[], keys: Partial<ExperimentResult> = {}) {
  const detail = { id: 'races+calls/tests', verdict: 'pass', isBounded: true, endpoints } as const;
  return { ...runWith({ ...detail, checks: [], ...keys }), exitCode: 0 };
}

const some = [endpoint('POST /a', whole), endpoint('POST /b', onlyBest), endpoint('POST /c', unreached)];
const IN_PART = '0 of 1 endpoint tested, 1 more in part';
const PARTIAL = 'Partial: no findings · 1 of 3 endpoints tested, 1 more in part';

test.each([
  ['all suites on all paths', endpoint('POST /a', whole, whole), '1 of 1 endpoint tested'],
  ['only the best cases of a path', endpoint('POST /a', whole, onlyBest), IN_PART],
  ['a path without faults', endpoint('POST /a', whole, onlyRaced), IN_PART],
  ['a path without any case', endpoint('POST /a', whole, unreached), IN_PART],
  ['a failure before its faults', endpoint('POST /a', { ...onlyRaced, outcome: 'failed' }), IN_PART],
])('an endpoint with %s gets its counts', (_, one, reach) => {
  expect(overviewOf(boundedRun([one])).reach).toBe(reach);
});

test('earlier runs are told apart, and add nothing to the count of this one', () => {
  const earlier = [
    { name: 'POST /a', outcome: 'tested', at: '2027-01-01T08:00:00Z' },
    { name: 'POST /b', outcome: 'failed', at: '2027-01-02T08:00:00Z' },
    { name: 'POST /c', outcome: 'tested', at: '2027-01-03T08:00:00Z', isOfOtherCode: true },
  ] satisfies ExperimentResult['earlier'];

  const text = summary(boundedRun(some, { earlier }), { width: undefined, colors: false });

  expect(text).toContain(PARTIAL);
  expect(text).toContain('Earlier runs since 2027-01-03 have tested 1 more endpoint, 1 of them on other code.');
  expect(text).toContain('Failed in an earlier run, and not tested again: POST /b.');
});

test('a bounded run of one suite has one count', () => {
  const result = boundedRun([endpoint('POST /a', whole)], { id: 'races/tests' });

  expect(overviewOf(result).line).toBe('Partial: no findings · 1 of 1 endpoint tested');
});

test('a bounded run with a finding has failed', () => {
  const result = boundedRun(some, { verdict: 'fail', checks: [failedWith('a', { consequence: 'data' })] });

  expect(overviewOf(result).line).toBe('Failed: 1 wrong data · 1 of 3 endpoints tested, 1 more in part');
});

test.each([false, true])('the console ends a bounded run as partial (verbose: %s)', (isVerbose) => {
  const text = summary(boundedRun(some), { width: undefined, colors: false, isVerbose });

  expect(text).toContain(`${PARTIAL} in `);
  expect(text).not.toMatch(/Passed|of 1 passed/);
});

test.each(formats.map((format) => [format.name, format] as const))('%s calls a bounded run partial', (_, format) => {
  const { content } = format.render(boundedRun(some))[0]!;

  expect(content).toContain(PARTIAL);
  expect(content).not.toContain('Passed');
});
