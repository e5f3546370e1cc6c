import type { CaseFinding, ExperimentResult } from '@qflow/core';
import { expect, test } from 'vitest';
import { summary } from '../console/summary.ts';
import { html } from '../formats/html.ts';
import { markdown } from '../formats/markdown.ts';
import { failedWith, runWith } from '../testing/runs.ts';
import { endpointsOfGroup, groupsOf } from './groups.ts';
import { findingsOfRun } from './wording.ts';

const groupsIn = (keys: Partial<ExperimentResult>) => groupsOf(findingsOfRun(runWith(keys)));
const at = (name: string, line: number, keys: Partial<CaseFinding> = {}) =>
  failedWith(name, { consequence: 'data', places: [{ file: 'a.js', line }], ...keys });
const plain = { width: undefined, colors: false };
const note = { consequence: 'minor', group: 'g' } as const;

test.each<[string, Partial<ExperimentResult>, number[]]>([
  ['findings without a line or a group stay alone', { checks: [failedWith('a'), failedWith('b')] }, [1, 1]],
  ['findings on one line are one cause', { checks: [at('a', 1), at('b', 2), at('c', 1)] }, [2, 1]],
  ['a warning joins the failure on its line', { checks: [at('a', 1)], warnings: [at('b', 1)] }, [2]],
  ['two levels on one line are one cause', { checks: [at('a', 1), at('b', 1, { consequence: 'other' })] }, [2]],
  ['two checks stay apart', { checks: [at('a', 1), { ...at('b', 1), name: 'all-or-nothing' }] }, [1, 1]],
  ['a group joins lines', { checks: [at('a', 1, { group: 'g' }), at('b', 2), at('c', 2, { group: 'g' })] }, [3]],
  ['notes of one kind are one line', { warnings: [at('a', 1, note), at('b', 2, note)] }, [2]],
  ['a note that fails stays apart', { checks: [at('a', 1, note)], warnings: [at('b', 1, note)] }, [1, 1]],
])('%s', (_, keys, sizes) => {
  expect(groupsIn(keys).map(({ length }) => length)).toEqual(sizes);
});

test('the level orders the causes, whether they fail or warn', () => {
  const checks = [at('note', 1, note), at('error', 2, { consequence: 'other' })];
  const groups = groupsIn({ checks, warnings: [at('crash', 3, { consequence: 'crash' }), at('data', 4)] });

  expect(groups.map(([{ id }]) => id)).toEqual(['id-data', 'id-error', 'id-crash', 'id-note']);
});

test('without endpoints a cause names those of its damage, or else its experiments', () => {
  const damage = [{ endpoint: 'pay', trigger: 'race', kind: 'crash' }] as const;
  const bare = { group: 'g', endpoints: [] };
  const [group] = groupsIn({
    checks: [failedWith('a', { group: 'g' }), failedWith('b', { ...bare, damage }), failedWith('c', bare)],
  });

  expect(endpointsOfGroup(group!)).toEqual(['POST /a', 'pay', 'calls/traffic']);
});

const names = [...'abcdefghijklmnopqrstuvwxyz'];
const many = runWith({
  checks: names.map((name) => failedWith(name, { consequence: 'data', group: 'g', whyNew: `It lacks ${name}.` })),
});

test('the console tells 26 findings that read the same in a few lines', () => {
  const same = { consequence: 'data', group: 'g', title: 'POST /a doubles a row' } as const;
  const checks = names.map((name) => failedWith(name, { ...same, whyNew: `It lacks ${name}.` }));
  const said = summary(runWith({ checks }), plain);

  expect(said.match(/doubles a row/g)).toHaveLength(1);
  expect(said).toContain(`
  Also:   POST /b, POST /c, POST /d, POST /e, POST /f, POST /g and 19 more
  New:    It lacks a.
  New:    It lacks b.
  New:    It lacks c.
  New:    23 more in the report
`);
});

test.each([
  ['--verbose', summary(many, { ...plain, isVerbose: true })],
  ['HTML', html.render(many)[0]!.content],
  ['Markdown', markdown.render(many)[0]!.content],
])('%s counts the cause, and keeps each of its findings', (_, said) => {
  expect(said).toMatch(/26 new \(1 cause\)|<small>1 wrong data</);
  for (const name of names)
    for (const part of [`id-${name}`, `POST /${name} doubles`, `It lacks ${name}.`]) expect(said).toContain(part);
});

const lock = { kind: 'lock', file: 'a.js', line: 2, library: 'sql', code: 'FOR UPDATE' } as const;
const twoBugs = runWith({
  checks: [
    at('a', 1, { group: 'g' }),
    ...['b', 'c'].map((name) =>
      at(name, 2, { group: 'g', title: 'POST /b loses a row', cure: 'Lock it.', fix: { changes: [lock] } }),
    ),
    at('d', 3, { group: 'g' }),
  ],
});

test('each further bug of a group has its own lines in the console', () => {
  expect(summary(twoBugs, plain)).toContain(`
  Wrong data  POST /b loses a row (1 more like it)
              a.js:2 · id-b
              Fix (tried): Lock it.
  Wrong data  POST /d doubles a row
              a.js:3 · id-d · same fix
`);
});

test('no further bug of a group is folded away in a report', () => {
  const page = html.render(twoBugs)[0]!.content;
  const [open] = markdown.render(twoBugs)[0]!.content.split('more with this cause');

  expect(open).toMatch(/id-b.*loses a row.*a\.js:2.*tried.*Lock it\./);
  expect(page).toMatch(/<b>POST \/a doubles a row<\/b>.*<b>POST \/b loses a row<\/b>/);
  expect(page).toContain('<b>Fix (tried)</b> Lock it.');
});

test('a short line says why its finding is new', () => {
  const checks = names.map((name) => failedWith(name, { consequence: 'crash', whyNew: `It lacks ${name}.` }));

  expect(summary(runWith({ checks }), plain)).toMatch(/Error +POST \/z doubles a row\n +id-z\n +New: It lacks z\./);
});
