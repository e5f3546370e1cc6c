import type { EndpointResult, ExperimentResult, PathResult } from '@qflow/core';
import { expect, test } from 'vitest';
import { summary } from '../console/summary.ts';
import { formats } from '../formats/catalogue.ts';
import { failedWith, runWith } from '../testing/runs.ts';
import { overviewOf } from './overview.ts';

const whole = { outcome: 'passed' } as const;
const onlyRaced = { outcome: 'passed', suites: ['races'] } satisfies Partial<PathResult>;
const unreached = { outcome: 'skipped', cause: 'no-time' } as const;

type Path = Pick<PathResult, 'outcome' | 'cause' | 'suites'>;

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

const some = [endpoint('POST /a', whole), endpoint('POST /b', onlyRaced), endpoint('POST /c', unreached)];
const PARTIAL = 'Partial: no findings · 1 of 3 endpoints tested, 2 of 3 raced';

test.each([
  ['all suites on all paths', endpoint('POST /a', whole, whole), '1 of 1 endpoint tested, 1 of 1 raced'],
  ['a path without faults', endpoint('POST /a', whole, onlyRaced), '0 of 1 endpoint tested, 1 of 1 raced'],
  ['a path without any case', endpoint('POST /a', whole, unreached), '0 of 1 endpoint tested, 0 of 1 raced'],
  [
    'a failure before its faults',
    endpoint('POST /a', { ...onlyRaced, outcome: 'failed' }),
    '0 of 1 endpoint tested, 1 of 1 raced',
  ],
])('an endpoint with %s gets its counts', (_, one, reach) => {
  expect(overviewOf(boundedRun([one])).reach).toBe(reach);
});

test('a bounded run of one suite has one count', () => {
  const result = boundedRun([endpoint('POST /a', whole)], { id: 'races/tests' });

  expect(overviewOf(result).line).toBe('Partial: no findings · 1 of 1 endpoint tested');
});

test('a bounded run with a finding has failed', () => {
  const result = boundedRun(some, { verdict: 'fail', checks: [failedWith('a', { consequence: 'data' })] });

  expect(overviewOf(result).line).toBe('Failed: 1 wrong data · 1 of 3 endpoints tested, 2 of 3 raced');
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
