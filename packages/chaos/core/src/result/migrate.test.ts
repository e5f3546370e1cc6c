import { expect, test } from 'vitest';
import { migrateResult } from './migrate.ts';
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
