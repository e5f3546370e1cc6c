import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { description } from '../../packages/chaos/command/src/help.ts';
import { deadLinks, linksOf, pagesBelow } from '../support/links.ts';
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
  'bench/search/README.md',
  'packages/chaos/checkers/README.md',
  'packages/qflow/sandbox/README.md',
  'packages/qflow/testkit/README.md',
  ...pagesIn('docs'),
  ...pagesIn('examples'),
];

test.each(pages)('every link of %s leads to a file and a heading', (page) => {
  expect(deadLinks(root, page)).toEqual([]);
});

/** The npm package and the wheel both take their files from this list. */
const published: readonly string[] = ['README.md', 'LICENSE', ...JSON.parse(textOf('package.json')).files];
const isPublished = (file: string): boolean => published.some((path) => `${file}/`.startsWith(`${path}/`));
const isInternal = (page: string): boolean => page.startsWith('docs/inside/');

test('the packages have the whole manual, and no page about internals', () => {
  expect(pagesIn('docs').filter((page) => isPublished(page) === isInternal(page))).toEqual([]);
  expect(['ARCHITECTURE.md', 'CONTRIBUTING.md'].filter(isPublished)).toEqual([]);
});

test.each(pages.filter(isPublished))('%s links only to published files', (page) => {
  expect(linksOf(root, page).filter(({ target }) => !isPublished(target))).toEqual([]);
});

test.each([
  ['README.md', 'docs/README.md', pagesIn('docs').filter(isPublished)],
  ['CONTRIBUTING.md', 'docs/inside/README.md', pagesIn('docs').filter(isInternal)],
])('every page is two clicks from %s, through %s', (start, index, listed) => {
  const targetsOf = (page: string): string[] => linksOf(root, page).map(({ target }) => target);

  expect(targetsOf(start)).toContain(index);
  expect(listed.filter((page) => !targetsOf(index).includes(page))).toEqual([index]);
});

test('the help begins with the description of the package', () => {
  expect(description.split('\n')[0]).toBe(JSON.parse(textOf('package.json')).description);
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
