import type { CaseResult, EndpointResult, PathResult } from '@qflow/core';
import { expect, test } from 'vitest';
import { summary } from '../console/summary.ts';
import { detailsOf } from '../details.ts';
import { html } from '../formats/html.ts';
import { markdown } from '../formats/markdown.ts';
import { runWith } from '../testing/runs.ts';
import { caseTablesOf, endpointCounts, endpointGaps, pathLists } from './endpoints.ts';

const passed = { requests: 1, cases: 1, outcome: 'passed' } as const;
const untested = { outcome: 'untested', cause: 'stream', why: 'it streams', fix: 'Skip it.' } as const;
const path = (id: string, keys: Partial<PathResult> = {}): PathResult => ({
  id,
  effect: `adds ${id}`,
  request: '',
  ...passed,
  ...keys,
});
const cart: EndpointResult = {
  ...passed,
  name: 'POST /cart',
  outcome: 'failed',
  paths: [
    path('a', { outcome: 'skipped', cause: 'no-time' }),
    path('b', untested),
    path('c', { ...untested, isKnown: true }),
    path('e', { outcome: 'failed' }),
  ],
};
const run = runWith({ endpoints: [cart] });

test('--verbose counts and lists paths, and names the gaps under an endpoint that has a verdict', () => {
  expect(summary(run, { width: 100, colors: false, isVerbose: true })).toContain(`
1 write endpoint: 1 failed; 4 paths in all
  POST /cart has 4 paths
    e failed: adds e
    b untested: adds b
    c untested, as in the baseline file: adds c
    a left out for lack of time: adds a
  1 left out for lack of time
    POST /cart (path a)
  1 untested (stream)
    POST /cart (path b): it streams
    fix: Skip it.
`);
});

test('a bounded list keeps the failed path', () => {
  expect(pathLists([cart, cart], 1)).toEqual([
    { title: 'POST /cart has 4 paths', lines: ['e failed: adds e', 'and 3 more in the report'] },
    { title: 'and 1 more in the report', lines: [] },
  ]);
});

test('an only path goes by the name of its endpoint', () => {
  const endpoints = [{ ...cart, ...untested, paths: [path('a', untested)] }];

  expect(endpointCounts(endpoints)).toBe('1 write endpoint: 1 untested');
  expect(endpointGaps(endpoints, 6)[0]?.lines[0]).toBe('POST /cart: it streams');
});

test.each([html, markdown])('$name tells a path with its effect, outcome and cause', (format) => {
  expect(format.render(run)[0]!.content).toMatch(/path.*adds b.*untested.*it streams.*Skip it/);
});

test('two paths with equal calls have a table each', () => {
  const same = { name: '', endpoint: cart.name, call: 'insert', fault: 'cut', outcome: 'held' } as const;
  const cases = ['a', 'b'].map((id): CaseResult => ({ ...same, id, path: id }));

  expect(detailsOf(runWith({ cases })).flatMap(caseTablesOf)).toEqual([
    { title: 'POST /cart (path a)', cases: [cases[0]] },
    { title: 'POST /cart (path b)', cases: [cases[1]] },
  ]);
});
