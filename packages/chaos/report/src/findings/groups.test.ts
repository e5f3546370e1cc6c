import type { ExperimentResult } from '@qflow/core';
import { expect, test } from 'vitest';
import { summary } from '../console/summary.ts';
import { html } from '../formats/html.ts';
import { markdown } from '../formats/markdown.ts';
import { failedWith, runWith } from '../testing/runs.ts';
import { endpointsOfGroup, groupsOf } from './groups.ts';
import { findingsOfRun } from './wording.ts';

const groupsIn = (keys: Partial<ExperimentResult>) => groupsOf(findingsOfRun(runWith(keys)));
const at = (name: string, line?: number) => failedWith(name, { group: 'g', places: [{ file: 'a.js', line }] });
const plain = { width: undefined, colors: false };

test.each<[string, Partial<ExperimentResult>, number[]]>([
  ['findings without a group stay alone', { checks: [failedWith('a'), failedWith('b')] }, [1, 1]],
  ['a warning does not join a failure', { checks: [at('a')], warnings: [at('b')] }, [1, 1]],
  ['failures on two lines stay apart', { checks: [at('a', 1), at('b', 2), at('c', 1), at('d')] }, [2, 1, 1]],
  ['a failure without a line joins those on the only line', { checks: [at('a', 1), at('b')] }, [2]],
  ['warnings on two lines are one cause', { warnings: [at('a', 1), at('b', 2)] }, [2]],
])('%s', (_, keys, sizes) => {
  expect(groupsIn(keys).map(({ length }) => length)).toEqual(sizes);
});

test('without endpoints a cause names those of its damage, or else its experiments', () => {
  const damage = [{ endpoint: 'pay', trigger: 'race', kind: 'crash' }] as const;
  const bare = { group: 'g', endpoints: [] };
  const [group] = groupsIn({ checks: [at('a'), failedWith('b', { ...bare, damage }), failedWith('c', bare)] });

  expect(endpointsOfGroup(group!)).toEqual(['POST /a', 'pay', 'calls/traffic']);
});

const names = [...'abcdefghijklmnopqrstuvwxyz'];
const many = runWith({ checks: names.map((name) => failedWith(name, { group: 'g', whyNew: `It lacks ${name}.` })) });

test('the console tells 26 findings of one cause in a few lines', () => {
  const said = summary(many, plain);

  expect(said.match(/doubles a row/g)).toHaveLength(1);
  expect(said).toContain(`
  in: POST /a, POST /b, POST /c, POST /d, POST /e, POST /f and 20 more
  26 findings: id-a, id-b, id-c, id-d, id-e, id-f and 20 more
  new: It lacks a.
  new: It lacks b.
  new: It lacks c.
  new: 23 more in the report
`);
});

test.each([
  ['--verbose', summary(many, { ...plain, isVerbose: true })],
  ['HTML', html.render(many)[0]!.content],
  ['Markdown', markdown.render(many)[0]!.content],
])('%s counts the cause, and keeps each of its findings', (_, said) => {
  expect(said).toContain('26 new (1 cause)');
  for (const name of names)
    for (const part of [`id-${name}`, `POST /${name} doubles`, `It lacks ${name}.`]) expect(said).toContain(part);
});

test('a short line says why its finding is new', () => {
  const checks = names.map((name) => failedWith(name, { whyNew: `It lacks ${name}.` }));

  expect(summary(runWith({ checks }), plain)).toContain(
    'serial-order: POST /z doubles a row [id-z]\n  new: It lacks z.',
  );
});
