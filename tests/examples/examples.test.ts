import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { placeholders } from '@qflow/systems';
import { expect, test } from 'vitest';
import { root } from '../workspaces.ts';

const examples = join(root, 'examples');

test('there is a line about each example', () => {
  const readme = readFileSync(join(examples, 'README.md'), 'utf8');
  const folders = readdirSync(examples).filter((name) => statSync(join(examples, name)).isDirectory());

  expect(folders.filter((name) => !readme.includes(`[${name}](${name})`))).toEqual([]);
});

test('pages show the examples as they are', () => {
  const shown = (page: string, example: string, part = (text: string): string => text): void =>
    expect(readFileSync(join(root, 'docs/testing', page), 'utf8')).toContain(
      part(readFileSync(join(examples, example), 'utf8')),
    );

  shown('ci.md', 'github-actions/.github/workflows/chaos.yml');
  shown('stores.md', 'own-service/chaos.yaml');
  shown('extending.md', 'own-fault/target.ts', (text) => /^ {4}experiment\([\s\S]*?^ {4}\}\),$/m.exec(text)![0]);
});

test('the page about descriptions has every placeholder', () => {
  const page = readFileSync(join(root, 'docs/testing/stores.md'), 'utf8');
  const named = Object.keys(placeholders);

  expect(named.filter((name) => !new RegExp(`\\b${name.replace(/[{}]/g, '')}\\b`).test(page))).toEqual([]);
});
