import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { placeholders, writtenSystemSchema } from '@qflow/own-systems';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { root } from './workspaces.ts';

// Whole runs, one after the other in some tests.
vi.setConfig({ testTimeout: 180_000 });

const examples = join(root, 'examples');
let state: string;
beforeAll(() => {
  state = mkdtempSync(join(tmpdir(), 'examples-'));
});
afterAll(() => rmSync(state, { recursive: true, force: true }));

/** As its reader runs it: npm finds the command of this package. */
function running(example: string, ...words: readonly string[]) {
  const directory = join(examples, example);
  const { status, stdout, stderr } = spawnSync('npm', ['run', '--silent', ...words], {
    cwd: directory,
    encoding: 'utf8',
    env: { ...process.env, XDG_STATE_HOME: state, NODE_OPTIONS: '' },
  });
  rmSync(join(directory, 'results'), { recursive: true, force: true });
  return { status, said: `${stdout}${stderr}` };
}

test('there is a line about each example', () => {
  const readme = readFileSync(join(examples, 'README.md'), 'utf8');
  const folders = readdirSync(examples).filter((name) => statSync(join(examples, name)).isDirectory());

  expect(folders.filter((name) => !readme.includes(`[${name}](${name})`))).toEqual([]);
});

test('the first run passes', () => {
  // On virtual time, where the clusters of the whole set take seconds.
  expect(running('first-run', 'test', '--', '--env', 'simulation')).toMatchObject({ status: 0 });
});

test('the service of 15 lines is found to lose acknowledged writes, and the mended one is not', () => {
  const { status, said } = running('own-service', 'test');

  expect(said).toMatch(/[\d,]+ of [\d,]+ acknowledged writes (is|are) gone/);
  expect(status).toBe(1);
  expect(running('own-service', 'test:mended')).toMatchObject({ status: 0 });
});

test.each([
  ['own-fault', 'test'],
  ['own-plugin', 'test'],
  ['own-check', 'test'],
  ['own-protocol', 'test'],
  ['github-actions', 'chaos'],
])('%s passes', (example, script) => {
  expect(running(example, script)).toMatchObject({ status: 0 });
});

test('pages show the examples as they are', () => {
  const shown = (page: string, example: string, part = (text: string): string => text): void =>
    expect(readFileSync(join(root, 'docs/testing', page), 'utf8')).toContain(
      part(readFileSync(join(examples, example), 'utf8')),
    );

  shown('your-own-system.md', 'own-service/server.mjs');
  shown('your-own-system.md', 'own-service/chaos.yaml');
  shown(
    'your-own-experiment.md',
    'own-fault/target.ts',
    (text) => /^ {4}experiment\([\s\S]*?^ {4}\}\),$/m.exec(text)![0],
  );
});

test('the page about descriptions has every setting and every placeholder', () => {
  const page = readFileSync(join(root, 'docs/testing/describing-a-system.md'), 'utf8');
  const named = [...Object.keys(placeholders), ...Object.keys(writtenSystemSchema.shape)];

  expect(named.filter((name) => !new RegExp(`\\b${name.replace(/[{}]/g, '')}\\b`).test(page))).toEqual([]);
});
