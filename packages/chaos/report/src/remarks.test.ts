import { readFileSync } from 'node:fs';
import { type ChaosTestResults, type ExperimentResult, mergeResults, resultSchema } from '@qflow/core';
import { expect, test } from 'vitest';
import { keyMetrics } from './analysis/key-metrics.ts';
import { objectivesOf } from './analysis/objectives.ts';
import { consoleReporter } from './console/console.ts';
import { summary } from './console/summary.ts';
import { acceptancesOf, staleAcceptances } from './findings/acceptances.ts';
import { formats } from './formats/catalogue.ts';

const fixture = resultSchema.parse(
  JSON.parse(readFileSync(new URL('../fixtures/result.json', import.meta.url), 'utf8')),
);
const passed = fixture.nodeFailure.details[0]!;
const { id } = passed;
const request = { exchange: { request: 'GET /notes/7', response: '404 no such note' } };
const detail: ExperimentResult = {
  ...passed,
  checks: [{ name: 'lives', verdict: 'pass', evidence: [] }],
  warnings: [{ name: 'honest-errors', verdict: 'fail', reason: 'reads of stored items got 404', evidence: [request] }],
  accepted: [
    {
      name: 'kept',
      category: 'durability',
      verdict: 'fail',
      reason: 'an item is missing',
      evidence: [],
      why: 'a cache',
    },
  ],
};

const resultWith = (accept: NonNullable<ChaosTestResults['run']['audit']>['accept'] = []): ChaosTestResults => ({
  ...fixture,
  run: {
    ...fixture.run,
    audit: { actor: 'ann', machine: 'ci', production: false, objectives: {}, omitted: [], accept },
  },
  nodeFailure: { ...fixture.nodeFailure, details: [detail], failurePoints: [] },
});

test('the console tells a warning and an accepted failure when their experiment ends', () => {
  const written: string[] = [];
  const reporter = consoleReporter({ write: (text) => written.push(text), columns: () => undefined, colors: false });
  reporter.onExperimentEnd?.(detail);

  expect(written).toEqual([
    `pass ${id}: 1 check, 2 faults, 1 warning, 1 accepted failure\n`,
    `warning ${id} honest-errors: reads of stored items got 404\n`,
    `accepted ${id} kept: an item is missing (why: a cache)\n`,
  ]);
});

test('the summary shows the request of a warning, and counts both in its last line', () => {
  const text = summary(resultWith(), { width: undefined, colors: false });

  expect(text).toContain('reads of stored items got 404\n  sent: GET /notes/7 → 404 no such note\n');
  expect(text).toContain(', with 1 warning and 1 accepted failure: ');
});

test.each(['html', 'markdown', 'junit', 'csv'])('%s shows both', (name) => {
  const [file] = formats.find((format) => format.name === name)!.render(resultWith());

  expect(file!.content).toContain('honest-errors: reads of stored items got 404');
  expect(file!.content).toContain('kept: an item is missing (why: a cache)');
});

test('an accepted loss still counts as a violation and as data loss', () => {
  const result = resultWith();

  expect(keyMetrics.find(({ name }) => name === 'consistency')!.read(result)).toEqual({ value: 1, n: 1 });
  expect(objectivesOf(result)[1]!.text).toBe('some, extent unknown');
});

test('an entry is stale once it has expired, or when its check ran in its scope and did not fail', () => {
  const result = resultWith([
    { check: 'kept', why: 'a cache', in: [id] },
    { check: 'lives', why: 'supervised', in: ['nodes'] },
    { check: 'lives', why: 'elsewhere', in: ['app'] },
    { check: 'drains', why: 'known' },
    { check: 'once', why: 'old', until: '2020-01-31', isExpired: true },
  ]);
  const [page] = formats.find(({ name }) => name === 'html')!.render(result);

  expect(acceptancesOf(result).map(({ status }) => status)).toEqual([
    'matched',
    'matched nothing',
    'not tested',
    'not tested',
    'expired',
  ]);
  expect(staleAcceptances(result)).toEqual([
    `the entry of accept for lives (supervised) matched nothing in ${id}`,
    'the entry of accept for once (old) expired on 2020-01-31, and accepts nothing',
  ]);
  expect(summary(result, { width: undefined, colors: false })).toContain(staleAcceptances(result)[1]);
  expect(page!.content).toContain('<td>drains</td><td>known</td><td>all experiments</td>');
});

test('merged shards keep warnings, accepted failures and the entries of the file', () => {
  const result = resultWith([{ check: 'kept', why: 'a cache' }]);
  const merged = mergeResults([{ result, figures: [] }], { runId: 'all', strict: false, experiments: [detail] });

  expect(merged.nodeFailure.details).toEqual([detail]);
  expect(acceptancesOf(merged)).toMatchObject([{ status: 'matched', experiments: [id] }]);
});
