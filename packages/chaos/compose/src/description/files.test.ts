import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { filesOf } from './files.ts';

test.each([
  ['compose.yaml', 'docker-compose.override.yml', '', 'docker-compose.override.yml'],
  ['docker-compose.yml', 'compose.override.yaml', '', 'compose.override.yaml'],
  ['compose.yaml', 'docker-compose.override.yml compose.override.yaml', '', 'compose.override.yaml'],
  ['docker-compose.yml', 'compose.yaml compose.override.yaml', '', ''],
  ['stack.yaml', 'compose.override.yaml', '', ''],
  ['compose.yaml mocks.yaml', 'compose.override.yaml', '', ''],
  ['compose.yaml', 'compose.override.yaml mocks.yaml', 'COMPOSE_FILE=compose.yaml:mocks.yaml', 'mocks.yaml'],
  ['compose.yaml', 'live.yaml mocks.yaml', 'COMPOSE_FILE=live.yaml:mocks.yaml', ''],
])('%s beside %s, with "%s" in .env, gets "%s"', (named, others, variables, added) => {
  const folder = mkdtempSync(join(tmpdir(), 'compose-files-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of `${named} ${others}`.split(' ')) writeFileSync(join(folder, name), '');
  writeFileSync(join(folder, '.env'), variables);

  const files = filesOf(named.split(' '), [], folder).map((path) => relative(folder, path));

  expect(files.join(' ')).toBe(`${named} ${added}`.trim());
});
