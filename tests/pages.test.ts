import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { deadLinks, pagesBelow } from './support/links.ts';
import { root } from './workspaces.ts';

const textOf = (page: string): string => readFileSync(join(root, page), 'utf8');
const pagesIn = (folder: string): string[] => pagesBelow(join(root, folder)).map((file) => join(folder, file));
const pages = [
  'README.md',
  'ARCHITECTURE.md',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  ...pagesIn('docs'),
  ...pagesIn('examples'),
];

test.each(pages)('every link of %s leads to a file and a heading', (page) => {
  expect(deadLinks(root, page)).toEqual([]);
});

test('the README leads to every page', () => {
  const readme = textOf('README.md');

  expect(pagesIn('docs').filter((page) => !readme.includes(`](${page})`))).toEqual([]);
});

test('no written page in docs/testing is longer than 150 lines', () => {
  const written = pagesIn('docs/testing').filter((page) => !page.includes('/reference/'));

  expect(written.filter((page) => textOf(page).trimEnd().split('\n').length > 150)).toEqual([]);
});

test('every bench that a page names is there', () => {
  const [, known = ''] = /const benches = \{([\s\S]*?)\}/.exec(textOf('bench/src/main.ts')) ?? [];
  const named = pages.flatMap((page) =>
    [...textOf(page).matchAll(/npm run bench -- ([\w ]+)/g)].flatMap(([, names = '']) => names.trim().split(' ')),
  );

  expect(named.length).toBeGreaterThan(0);
  expect(named.filter((name) => !new RegExp(`\\b${name}\\b`).test(known))).toEqual([]);
});
