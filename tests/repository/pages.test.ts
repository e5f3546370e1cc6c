import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { deadLinks, pagesBelow } from '../support/links.ts';
import { root } from '../workspaces.ts';

const textOf = (page: string): string => readFileSync(join(root, page), 'utf8');
const pagesIn = (folder: string): string[] => pagesBelow(join(root, folder)).map((file) => join(folder, file));
const pages = [
  'README.md',
  'ARCHITECTURE.md',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  'SECURITY.md',
  'tests/README.md',
  ...pagesIn('docs'),
  ...pagesIn('examples'),
];

test.each(pages)('every link of %s leads to a file and a heading', (page) => {
  expect(deadLinks(root, page)).toEqual([]);
});

test('every page is two clicks from the README', () => {
  const index = textOf('docs/README.md');

  expect(textOf('README.md')).toContain('](docs/README.md)');
  expect(pagesBelow(join(root, 'docs')).filter((page) => !index.includes(`](${page})`))).toEqual(['README.md']);
});

test('no written page in docs/testing is longer than 320 lines', () => {
  const written = pagesIn('docs/testing').filter((page) => !page.includes('/reference/'));

  expect(written.filter((page) => textOf(page).trimEnd().split('\n').length > 320)).toEqual([]);
});

test('every bench that a page names is there', () => {
  const [, known = ''] = /const benches = \{([\s\S]*?)\}/.exec(textOf('bench/src/main.ts')) ?? [];
  const named = pages.flatMap((page) =>
    [...textOf(page).matchAll(/npm run bench -- ([\w ]+)/g)].flatMap(([, names = '']) => names.trim().split(' ')),
  );
  const listed = textOf('docs/inside/figures.md').match(/(?<=^\| (?:`\w+`, )*`)\w+/gm) ?? [];

  expect(listed.length).toBeGreaterThan(0);
  expect([...named, ...listed].filter((name) => !new RegExp(`\\b${name}\\b`).test(known))).toEqual([]);
});
