import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readConfiguration } from '@qflow/runner';
import { placeholders } from '@qflow/systems';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../workspaces.ts';

const examples = join(root, 'examples');

test('there is a line about each example', () => {
  const readme = readFileSync(join(examples, 'README.md'), 'utf8');
  const folders = readdirSync(examples).filter((name) => statSync(join(examples, name)).isDirectory());

  expect(folders.filter((name) => !readme.includes(`[${name}](${name})`))).toEqual([]);
});

test('no example depends on the package by its name, which a stranger could publish', () => {
  const manifests = readdirSync(examples)
    .map((name) => join(examples, name, 'package.json'))
    .filter(existsSync);

  expect(manifests).not.toEqual([]);
  expect(manifests.filter((file) => readFileSync(file, 'utf8').includes('"qflow-chaos":'))).toEqual([]);
});

test.each(['examples/README.md', 'examples/qflow/README.md', 'docs/testing/getting-started.md', 'docs/testing/ci.md'])(
  '%s installs the packed file of this version',
  (page) => {
    const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

    expect(readFileSync(join(root, page), 'utf8')).toContain(`/qflow-chaos-${version}.tgz`);
  },
);

test.each(['docs/testing/getting-started.md', 'docs/testing/tutorial.md'])(
  '%s names only the wheel of this version',
  (page) => {
    const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

    const named = readFileSync(join(root, page), 'utf8').match(/(?<=qflow_chaos-)[\d.]+/g);

    expect([...new Set(named)]).toEqual([version]);
  },
);

test('the example for supertest does not nest under "test -- npm test"', () => {
  const { scripts } = JSON.parse(readFileSync(join(examples, 'supertest/package.json'), 'utf8'));

  expect(scripts.test).not.toContain('qflow-chaos');
});

test('the first file of a newcomer is valid, and refuses outside calls', () => {
  const page = readFileSync(join(root, 'docs/testing/getting-started.md'), 'utf8');
  const place = mkdtempSync(join(tmpdir(), 'first-file-'));
  onTestFinished(() => rmSync(place, { recursive: true }));
  writeFileSync(join(place, 'chaos.yaml'), /^```yaml\n(.*?)^```/ms.exec(page)![1]!);

  expect(readConfiguration('chaos.yaml', place, {}).target).toHaveProperty('outside');
});

test('pages show the examples as they are', () => {
  const shown = (page: string, example: string): void =>
    expect(readFileSync(join(root, 'docs/testing', page), 'utf8')).toContain(
      readFileSync(join(examples, example), 'utf8'),
    );

  shown('ci.md', 'github-actions/.github/workflows/chaos.yml');
  shown('stores.md', 'own-service/chaos.yaml');
});

test('the page about descriptions has every placeholder', () => {
  const page = readFileSync(join(root, 'docs/testing/stores.md'), 'utf8');
  const named = Object.keys(placeholders);

  expect(named.filter((name) => !new RegExp(`\\b${name.replace(/[{}]/g, '')}\\b`).test(page))).toEqual([]);
});
