import { expect, test } from 'vitest';
import { endpointSchema } from './endpoint.ts';
import { migrateResult, withMigratedSummary } from './migrate.ts';
import { printRerun, type Rerun } from './replay.ts';

const rerun: Rerun = {
  isOfTests: true,
  experiments: ['races/tests'],
  flags: ['--config', 'a -- b.yaml'],
  testCommand: ['npm', 'test', '--', '--case', 'x'],
  repeatsInOneCase: false,
};
const names = ["it's -- --case 1", '--case', '--', 'a > b $(false) `false`', 'test[ü\\]'];

const migrated = (replay: string, name = 'shop') =>
  migrateResult({ run: { target: { name } }, suites: [{ details: [{ replay }] }] });

test.each(names)('a result up to 0.6.0 gets the data of its command with the test %s', (name) => {
  const { suites } = migrated(printRerun(rerun, { cases: ['ab-cd'], tests: [name] }));

  expect(suites[0]!.details[0]!.rerun).toEqual({ ...rerun, repeatsInOneCase: true });
});

test('the words of the tests name no case', () => {
  expect(migrated(printRerun(rerun)).suites[0]!.details[0]!.rerun).toEqual(rerun);
});

test.each(['', 'rm -r .', 'qflow-chaos halt'])('the stored command %j is never run', (replay) => {
  expect(migrated(replay).suites[0]!.details[0]!.rerun).toBeUndefined();
});

test('a result up to 0.3.0 gets the file that describes a system without a name', () => {
  expect(migrated(printRerun(rerun), 'own-system').run.source).toBe('a -- b.yaml');
});

const metric = (value: number | null, more = {}) => ({
  value,
  unit: 'ms',
  n: 1,
  interval: null,
  definition: 'As it was.',
  ...more,
});
const suiteWith = (name: string, longestOutage: object) => ({
  resilientBehaviors: [`${name} held`],
  failurePoints: [`${name} broke`],
  details: [{ metrics: { longestOutage } }],
});
const metrics = { mttr: metric(null, { atLeast: 900 }), mtbf: metric(4_000), availability: metric(0.5) };
const earlier = {
  nodeFailure: suiteWith('nodes', metric(700)),
  suites: [suiteWith('own', metric(1_100))],
  summary: { passed: 2, resilientBehaviors: 2, failurePoints: 2, ...metrics },
};

test('a summary up to 0.7.0 gets its numbers, its lists and its longest outage, and keeps its definitions', () => {
  expect(withMigratedSummary(earlier)).toEqual({
    ...earlier,
    summary: {
      passed: 2,
      resilientBehaviors: ['nodes held', 'own held'],
      failurePoints: ['nodes broke', 'own broke'],
      mttr: null,
      mtbf: 4_000,
      availability: 50,
      metrics: { ...metrics, longestOutage: metric(1_100, { n: 2 }) },
    },
  });
});

test.for([withMigratedSummary(earlier), null, 'text', { summary: {} }])(
  'any other value stays as it is (%#)',
  (value) => {
    expect(withMigratedSummary(value)).toBe(value);
  },
);

test('an endpoint of 0.7.0 that has passed with only its best cases is partial', () => {
  const passed = { requests: 1, cases: 2, outcome: 'passed' };
  const path = { id: 'a', effect: '', request: '', ...passed };

  expect(
    endpointSchema.parse({ name: 'POST /a', ...passed, paths: [path, { ...path, extent: 'best' }] }),
  ).toMatchObject({
    outcome: 'partial',
    paths: [{ outcome: 'passed' }, { outcome: 'partial' }],
  });
});
