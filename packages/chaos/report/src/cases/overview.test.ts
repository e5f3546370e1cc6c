import type { EndpointResult, ExperimentResult, PathResult } from '@qflow/core';
import { expect, test } from 'vitest';
import { summary } from '../console/summary.ts';
import { formats } from '../formats/catalogue.ts';
import { failedWith, runWith } from '../testing/runs.ts';
import { overviewOf } from './overview.ts';

const whole = { outcome: 'passed' } as const;
const onlyRaced = { outcome: 'passed', suites: ['races'] } satisfies Partial<PathResult>;
const onlyBest = { outcome: 'partial', extent: 'best' } as const;
const unreached = { outcome: 'skipped', cause: 'no-time' } as const;

type Path = Pick<PathResult, 'outcome' | 'cause' | 'suites' | 'extent' | 'missing' | 'isKnown'>;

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

const fullRun = (...endpoints: EndpointResult[]) => boundedRun(endpoints, { isBounded: undefined });
const missing = ['its deadlocks'];
const lacking = { ...endpoint('POST /b', { outcome: 'partial', missing }), missing };

test.each([
  ['all its cases', whole, 'Passed: no findings · 2 of 2 endpoints tested'],
  ['no case that applies', { outcome: 'skipped', cause: 'no-case' }, 'Passed: no findings · 1 of 2 endpoints tested'],
  ['a case that did not run', lacking, 'Partial: no findings · 1 of 2 endpoints tested, 1 more in part'],
  ['an accepted obstacle', { outcome: 'untested', isKnown: true }, 'Partial: no findings · 1 of 2 endpoints tested'],
] as const)('a full run with an endpoint that has %s', (_, path, line) => {
  expect(overviewOf(fullRun(endpoint('POST /a', whole), endpoint('POST /b', path))).line).toBe(line);
});

test.each(formats.map((format) => [format.name, format] as const))('%s names a partial endpoint', (_, format) => {
  const { content } = format.render(fullRun(lacking))[0]!;

  expect(content).toContain('Partial: no findings · 0 of 1 endpoint tested, 1 more in part');
  expect(content).toMatch(/Partial: POST \/b|POST \/b[\s\S]{0,200}partial/);
  expect(content).toContain('its deadlocks');
});

test('the console names a partial endpoint', () => {
  expect(summary(fullRun(lacking), { width: undefined, colors: false })).toContain('Partial endpoints: POST /b');
});

test('the console names an internal error beside a failure of its path', () => {
  const broken = endpoint('POST /a', { outcome: 'failed', cause: 'internal-error' });

  expect(summary(fullRun(broken), { width: undefined, colors: false })).toContain('Not tested (internal-error)');
});
