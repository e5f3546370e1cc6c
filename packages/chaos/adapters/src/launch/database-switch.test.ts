import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findDatabaseSwitch } from './database-switch.ts';

function switchOf(files: Readonly<Record<string, string>>) {
  const directory = mkdtempSync(join(tmpdir(), 'switch-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), text);
  }
  return findDatabaseSwitch(directory);
}

test.each([
  ['.env.example', 'PORT=1\nDB_ENGINE=sqlite', 'DB_ENGINE', 'engine', 2],
  ['package.json', '{ "scripts": { "test": "DB=sqlite jest" } }', 'DB', 'engine', 1],
  ['src/config/db.ts', "const dialect = process.env.DATABASE_DIALECT ?? 'pglite';", 'DATABASE_DIALECT', 'engine', 1],
  ['shop/settings.py', 'URL = os.environ.get("SHOP_DB_URI",\n  "sqlite://")', 'SHOP_DB_URI', 'url', 1],
  ['hub/tests/mocking.py', "url = os.getenv('HUB_TEST_DB_URL') or file.name", 'HUB_TEST_DB_URL', 'url', 1],
])('finds the switch in %s', (file, text, variable, takes, line) => {
  expect(switchOf({ [file]: text })).toEqual({ variable, takes, file, line });
});

test('prefers the switch of the tests', () => {
  const files = { '.env': 'DB_URL=sqlite:///dev.db', 'tests/conftest.py': 'os.environ["TEST_DATABASE_URL"]' };

  expect(switchOf(files)?.variable).toBe('TEST_DATABASE_URL');
});

test('takes no path, no variable of the run, no other engine, and no file of a library', () => {
  const files = {
    '.env': 'DB_PATH=dev.sqlite\nDATABASE_URL=sqlite://\nSEARCH_ENGINE=sqlite\nDB_ENGINE=mysql',
    'node_modules/orm/config.js': "process.env.DB_CLIENT ?? 'sqlite'",
  };

  expect(switchOf(files)).toBeUndefined();
});
