import { readFileSync } from 'node:fs';
import { resultSchema } from '@qflow/core';
import { expect, test } from 'vitest';
import { summary } from '../console/summary.ts';
import { detailsOf } from '../details.ts';
import { html } from '../formats/html.ts';
import { markdown } from '../formats/markdown.ts';
import { patternRows } from './rows.ts';

const result = resultSchema.parse(
  JSON.parse(readFileSync(new URL('../../fixtures/result.json', import.meta.url), 'utf8')),
);
const common = { caller: 'web', dependency: 'api', pattern: 'fallback', n: 9, figures: {} } as const;
detailsOf(result)[0]!.patterns = [
  { ...common, under: 'down', state: 'not-observed', summary: 'the caller exited' },
  { ...common, under: 'silent', state: 'absent', summary: 'none for read' },
  { ...common, under: 'error', state: 'present', summary: 'read served without it' },
];

test('the table has all five patterns, and both sides of one that depends on the fault', () => {
  expect(patternRows(result).map(([, , finding]) => finding)).toEqual([
    ...Array(4).fill('not observed: no experiment of this run can show it'),
    'read served without it',
    'none for read',
  ]);
});

test('console, HTML and Markdown show it', () => {
  const files = [html, markdown].map((format) => format.render(result, [])[0]!.content);
  for (const text of [summary(result, { width: 80, colors: false }), ...files]) {
    expect(text).toMatch(/Resilience patterns.*web → api.*read served without it/s);
  }
});
