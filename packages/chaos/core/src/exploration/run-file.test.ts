import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { defaultSafetyRules } from '../safety/rules.ts';
import { settingsSchema } from '../settings/settings.ts';
import { parseRunFile, printRunFile, type RunFile } from './run-file.ts';

const file: RunFile = {
  format: 'qflow-chaos-run',
  formatVersion: 2,
  program: { version: '0.1.0', build: 'abc' },
  experiment: 'nodes/leader-failure',
  environment: 'simulation',
  target: { name: 'qflow', version: '0.1.0' },
  seed: 42,
  settings: settingsSchema.parse({ duration: 5_000 }),
  rules: defaultSafetyRules,
  configuration: null,
  timeline: [],
  outcome: { verdict: 'fail', reason: 'agreement: two blocks', failedChecks: ['agreement'], fingerprint: '0123' },
};

test('a run that is written down reads as it was', () => {
  expect(parseRunFile(printRunFile(file), 'run.json')).toEqual(file);
});

test.each([
  ['', 'the file is empty'],
  ['{"type":"event"}\n{"type":"event"}', 'it is not the journal of a run, nor any JSON; journals are "run.json"'],
  ['[]', 'it is not the journal of a run; journals are "run.json"'],
  ['null', 'it is not the journal of a run'],
  [
    '{"format":"qflow-chaos-run","formatVersion":1}',
    'it is of version 1 of its format, and this program reads version 2',
  ],
  ['{"format":"qflow-chaos-run"}', 'it is of version null of its format'],
  [printRunFile({ ...file, seed: -1 }), 'seed: '],
  [JSON.stringify({ ...file, more: 1 }), 'the whole: Unrecognized key: "more"'],
])('what is not whole, not ours or not of this version is refused in one line: %#', (text, why) => {
  expect(() => parseRunFile(text, 'run.json')).toThrow(`run.json: ${why}`);
  expect(() => parseRunFile(text, 'run.json')).not.toThrow('\n');
});

test('wherever a file is cut off, it is refused as such', async () => {
  const whole = printRunFile(file).trimEnd();
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: whole.length - 1 }), (length) => {
      expect(() => parseRunFile(whole.slice(0, length), 'run.json')).toThrow('run.json: it is cut off');
    }),
  );
});
