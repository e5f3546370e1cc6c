import { readFileSync } from 'node:fs';
import { type ChaosTestResults, resultSchema } from '@qflow/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { runWith } from '../testing/runs.ts';
import { formats } from './catalogue.ts';
import { html } from './html.ts';
import { resultJsonSchema } from './json.ts';
import { markdown } from './markdown.ts';

const folder = new URL('../../fixtures/', import.meta.url);
const fixture = resultSchema.parse(JSON.parse(readFileSync(new URL('result.json', folder), 'utf8')));

const rendered = formats.flatMap((format) => format.render(fixture).map((file) => ({ ...file, format: format.name })));

test.each(rendered)('$format writes $name as its golden file says', async ({ name, content }) => {
  const [stem, ending] = name.split('.');
  await expect(content).toMatchFileSnapshot(new URL(`${stem}.golden.${ending}`, folder).pathname);
});

test('the published schema is the one that results are checked with', async () => {
  const published = new URL('../../result.schema.json', import.meta.url).pathname;

  await expect(`${JSON.stringify(resultJsonSchema(), null, 2)}\n`).toMatchFileSnapshot(published);
});

test('JSON refuses a result that its schema does not allow', () => {
  const json = formats.find((format) => format.name === 'json');
  const broken = { ...fixture, run: { ...fixture.run, durationMs: Number.NaN } };

  expect(() => json?.render(broken)).toThrow(/durationMs/);
});

test('fifty failed experiments make a page of less than 2 MB', () => {
  const failed = resultSchema.parse(JSON.parse(readFileSync(new URL('stale-read.json', folder), 'utf8')));
  const [detail] = failed.networkPartition.details;
  const details = Array.from({ length: 50 }, (_, at) => ({ ...detail!, id: `${detail!.id}-${at}` }));
  const [page] = html.render({ ...failed, networkPartition: { ...failed.networkPartition, details } });

  expect(page!.content.match(/<article/g)).toHaveLength(50);
  expect(Buffer.byteLength(page!.content)).toBeLessThan(2_000_000);
});

test('the page loads nothing and runs nothing', () => {
  const page = rendered.find((file) => file.name === 'report.html')?.content ?? '';

  expect(page).toContain('default-src &#39;none&#39;');
  expect(page).not.toMatch(/<script|<link|<img|<iframe|\bsrc=|href="(?!#)|@import|url\(|\bon[a-z]+="|style="/);
});

test('the page says what the result says of every experiment', () => {
  const page = rendered.find((file) => file.name === 'report.html')?.content ?? '';

  for (const id of ['nodes/leader-failure', 'nodes/multiple-failures', 'network/split-brain', 'network/packet-loss']) {
    expect(page).toContain(`<article id="${id.replace('/', '-')}"`);
  }
  expect(page).toContain('412 ms');
  expect(page).toContain('99.31 %');
});

/** The fixture with `change` applied to every text of it that is free. */
function withTexts(change: (text: string) => string): ChaosTestResults {
  const isFree = (key: string, text: string) =>
    !['category', 'severity', 'verdict', 'unit'].includes(key) && !/^[a-z]+$/.test(text);
  const changed = (key: string, value: unknown): unknown =>
    typeof value === 'string' && isFree(key, value) ? change(value) : value;
  return resultSchema.parse(JSON.parse(JSON.stringify(fixture), changed));
}

const hostile = fc.oneof(
  fc.constantFrom(
    '<script>alert(1)</script>',
    '</style><svg onload=alert(1)>',
    '" onmouseover="x',
    "'><b>",
    ']]>',
    '` <b> `` <i>\n\n<u>',
    '&lt;',
  ),
  fc.string({ unit: 'binary' }),
);

/** As in CommonMark, a span ends at the next run of exactly as many backticks. An escaped backtick begins none. */
const codeSpan = /\\.|(?<!`)(`+)(?!`).*?(?<!`)\1(?!`)/g;

test('no text from outside becomes markup, in any format that has markup', async () => {
  const tags = (name: string, text: string) =>
    (formats.find((format) => format.name === name)?.render(withTexts((old) => old + text)) ?? []).map(({ content }) =>
      ((name === 'markdown' ? content.replace(codeSpan, '') : content).match(/<[^>]*>/g) ?? [])
        .map((tag) => tag.replace(/"[^"]*"/g, '""'))
        .join(''),
    );
  const expected = { html: tags('html', ''), junit: tags('junit', ''), markdown: tags('markdown', '') };

  await fc.assert(
    fc.property(hostile, (text) => {
      for (const name of ['html', 'junit', 'markdown'] as const) expect(tags(name, text)).toEqual(expected[name]);
    }),
    { numRuns: 50 },
  );
});

test('a cell of a table neither starts a formula nor a further column', () => {
  const csv = formats.find((format) => format.name === 'csv');
  const [, , points] = csv?.render(fixture) ?? [];

  expect(points?.content).toContain(`'=stopped process left behind, ""pid 4712""`);
});

test('a command in Markdown can be copied as it stands', () => {
  const again = "qflow-chaos test --test 'spend[price<balance]'";
  const result = runWith({ verdict: 'fail', cases: undefined, replay: again });

  expect(markdown.render(result)[0]?.content).toContain(`Again: \` ${again} \``);
});
