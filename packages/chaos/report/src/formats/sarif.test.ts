import { createRequire } from 'node:module';
import type { CheckResult } from '@qflow/core';
import { Ajv2020 } from 'ajv/dist/2020.js';
import formats from 'ajv-formats';
import { expect, test } from 'vitest';
import * as z from 'zod';
import { failedWith, runWith } from '../testing/runs.ts';
import { sarif } from './sarif.ts';

const require = createRequire(import.meta.url);
// The package ships the schema of the standard, and does not export it.
const schema = createRequire(require.resolve('@microsoft/sarif-multitool-ts'))('../assets/sarif-2.1.0.schema.json');
const validate = formats.default(new Ajv2020({ strict: false, unicodeRegExp: false })).compile(schema);

/** The required properties and limits of GitHub's page "SARIF support for code scanning". */
const text = z.string().min(1);
const description = z.object({ text: text.max(1024) });
const rule = z.object({
  id: text,
  shortDescription: description,
  fullDescription: description,
  help: z.object({ text }),
});
const region = z.object({ startLine: z.int(), startColumn: z.int(), endLine: z.int(), endColumn: z.int() });
const location = z.object({ physicalLocation: z.object({ artifactLocation: z.object({ uri: text }), region }) });
const result = z.object({
  message: z.object({ text }),
  locations: z.array(location).min(1).max(10),
  partialFingerprints: z.object({ primaryLocationLineHash: text }),
});
const tool = z.object({ driver: z.object({ name: text, rules: z.array(rule) }) });
const forGitHub = z.object({
  $schema: text,
  version: z.literal('2.1.0'),
  runs: z.tuple([z.object({ tool, results: z.array(result) })]),
});

const logOf = (checks: CheckResult[]): object => JSON.parse(sarif.render(runWith({ checks }))[0]!.content);
const resultsOf = (checks: CheckResult[]) => forGitHub.parse(logOf(checks)).runs[0].results;
const hashesOf = (checks: CheckResult[]) =>
  resultsOf(checks).map((one) => one.partialFingerprints.primaryLocationLineHash);

const places = [{ file: 'my app/[id].js', line: 3 }, { file: 'db.js' }];
const checks = [
  failedWith('a', { places, group: 'g', whyNew: 'This path was not tested before.' }),
  failedWith('b', { places, group: 'g', cure: 'Another change.' }),
  failedWith('c'),
  { ...failedWith('d', { places: [{ file: '/usr/lib/x.js', line: 1 }] }), meaning: '' },
  { ...failedWith('e'), name: 'wordy', meaning: 'long '.repeat(300) },
];

test.each([[checks], [[]]])('the log fits the schema of SARIF 2.1.0, and GitHub (%#)', (all) => {
  const log = logOf(all);

  expect(validate(log), JSON.stringify(validate.errors)).toBe(true);
  expect(validate({ ...log, runs: [{}] })).toBe(false);
  expect(resultsOf(all)).toHaveLength(all.length);
});

test('the alert of a race stands on its write, and not on its check', () => {
  const race = [
    { file: 'cards.js', line: 12, isCheck: true as const },
    { file: 'cards.js', line: 14 },
  ];

  expect(resultsOf([failedWith('a', { places: race })])[0]!.locations[0]!.physicalLocation.region.startLine).toBe(14);
});

test('findings that need different changes stay apart, and moved code keeps its alert', () => {
  expect(new Set(hashesOf(checks)).size).toBe(checks.length);
  expect(hashesOf([failedWith('b', { places: [{ ...places[0], line: 9 }] })])).toEqual([hashesOf(checks)[1]]);
});

test('a message says why its finding is new', () => {
  expect(resultsOf(checks)[0]?.message.text).toContain('\nNew: This path was not tested before.\n');
});

test('braces are doubled in every text, and a long description keeps its limit', () => {
  const places = [{ file: 'a.js', call: 'db: select {0}' }];
  const check = { ...failedWith('cards/{id}', { places }), meaning: '{a} '.repeat(300) };
  const log = logOf([check]);
  const texts = JSON.stringify(log).match(/(?<="text":")(\\.|[^"\\])*/g)!;

  expect(resultsOf([check])[0]?.message.text).toContain('POST /cards/{{id}} doubles a row');
  expect(texts.filter((one) => /[{}]/.test(one.replace(/\{\{|\}\}/g, '')))).toEqual([]);
});

test('a tried fix is valid data, and each of its changes is a related location', () => {
  const fix = { changes: [{ kind: 'lock', file: 'a.js', line: 2, library: 'knex', code: 'forUpdate()' } as const] };
  const log = logOf([failedWith('a', { fix, cure: 'Lock it.' })]);
  const result = {
    message: { text: expect.stringContaining('Fix (tried): Lock it.') },
    relatedLocations: [{ physicalLocation: { region: { startLine: 2 } } }],
    properties: { fix },
  };

  expect(validate(log)).toBe(true);
  expect(log).toMatchObject({ runs: [{ results: [result] }] });
});

test('one cause is one alert, on the changed line of any of its findings', () => {
  const fix = { changes: [{ kind: 'lock', file: 'a.js', line: 2, library: 'sql', code: 'FOR UPDATE' } as const] };
  const changed = [{ file: 'db.js', line: 9, changed: { file: 'a.js', line: 4 } }];
  const ofOneLine = ['c', 'd'].map((name) => failedWith(name, { places }));
  const results = resultsOf([failedWith('a', { fix }), failedWith('b', { fix, places: changed }), ...ofOneLine]);

  expect(results.map(({ locations }) => locations[0]!.physicalLocation.region.startLine)).toEqual([4, 3]);
  expect(results[0]!.message.text).toContain('Also: POST /b doubles a row');
});

test('advice says why it was not tried', () => {
  const [result] = resultsOf([failedWith('a', { cure: 'Undo it.', notTried: { cause: 'no-time', why: 'Too late.' } })]);

  expect(result!.message.text).toContain('Fix (not tried): Undo it. (Too late.)');
});
