import { expect, test } from 'vitest';
import type { ChangedSource } from './changes.ts';
import { Impact, type Occasion } from './impact.ts';

const [file, WRITES, CHANGED, OTHER] = ['/app/cards.js', ['a', 'b', 'c'], 1, 2] as const;
type Call = readonly [line: number, kind: Occasion['kind'], endpoint?: string];

function selectedBy(calls: readonly Call[], more: Partial<ChangedSource> = {}, loaded: string[] = [file]) {
  const source: ChangedSource = {
    path: 'cards.js',
    isTest: false,
    hasChangedOutsideFunctions: false,
    functions: [
      { name: 'spend', lines: [CHANGED, CHANGED, CHANGED], change: 'body' },
      { name: 'load', lines: [OTHER, OTHER, OTHER], change: undefined },
    ],
    ...more,
  };
  const sources = new Map([[file, source]]);
  const impact = new Impact({
    ref: 'main',
    root: '/app',
    sources,
    templates: [],
    isGenerated: (one) => one.includes('dist'),
  });
  impact.add(
    loaded.map((one) => ({ service: 'server', loaded: one })),
    { kind: 'start' },
  );
  for (const [line, kind, endpoint = ''] of calls) impact.add([{ file, line }], { kind, endpoint });
  impact.conclude(['server'], WRITES);
  return WRITES.filter((one) => impact.has(one)).join('');
}

const inItsFile: Call = [OTHER, 'request', 'b'];

test.each<[string, string, Call[]]>([
  ['a request runs', 'a', [[CHANGED, 'request', 'a'], inItsFile]],
  [
    'a request and the start run',
    'a',
    [
      [CHANGED, 'start'],
      [CHANGED, 'request', 'a'],
    ],
  ],
  ['the refusal of one endpoint runs', 'a', [[CHANGED, 'refusal', 'a'], inItsFile]],
  [
    'the refusals of two endpoints run',
    'abc',
    [
      [CHANGED, 'refusal', 'a'],
      [CHANGED, 'refusal', 'b'],
    ],
  ],
  ['only a refused read runs', 'abc', [[CHANGED, 'refusal', 'GET /']]],
  ['only the start runs', 'abc', [[CHANGED, 'start'], inItsFile]],
  ['only a test runs', 'b', [[CHANGED, 'other'], inItsFile]],
  ['a request or its test runs', 'ab', [[CHANGED, 'nearby', 'a'], inItsFile]],
  ['nothing runs, like the rest of its file,', 'abc', []],
])('a changed function that %s selects %s', (_, selected, calls) => {
  expect(selectedBy(calls)).toBe(selected);
});

test('a change outside functions selects everything, unless it is in a test or in a file that nothing loads', () => {
  const outside = { hasChangedOutsideFunctions: true };

  expect(selectedBy([[CHANGED, 'request', 'a']], outside)).toBe('abc');
  expect(selectedBy([[CHANGED, 'start']], { ...outside, isTest: true })).toBe('');
  expect(selectedBy([], outside, ['/app/main.js'])).toBe('');
});

test('a build without source maps selects everything, as does a server that tells nothing', () => {
  expect(selectedBy([], {}, ['/app/dist/main.js'])).toBe('abc');
  expect(selectedBy([], {}, [])).toBe('abc');
});
