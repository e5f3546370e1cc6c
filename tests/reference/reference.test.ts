import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../workspaces.ts';
import { chaosYamlPage, undescribedKeys } from './chaos-yaml.ts';
import { checksPage } from './checks.ts';
import { cliPage } from './cli.ts';
import { exitCodesTable } from './exit-codes.ts';
import { experimentsPage } from './experiments.ts';
import { faultsTable } from './faults.ts';
import { kindsPage } from './kinds.ts';
import { libraryPage } from './library.ts';
import { withTable } from './markdown.ts';
import { queuesPage } from './queues.ts';
import { settingsTable, stopConditionsTable } from './settings.ts';
import { testedVersionsPage } from './tested-versions.ts';
import { whatWorksWhereTables } from './what-works-where.ts';

const pages = {
  'chaos-yaml': chaosYamlPage,
  cli: cliPage,
  experiments: experimentsPage,
  checks: checksPage,
  kinds: kindsPage,
  queues: queuesPage,
  library: libraryPage,
  'tested-versions': testedVersionsPage,
};

test.each(Object.entries(pages))(
  'the page of %s is what the catalogues say; "npx vitest run tests/reference/reference.test.ts -u" prints it anew',
  async (name, print) => {
    await expect(await print()).toMatchFileSnapshot(join(root, 'docs/testing/reference', `${name}.md`));
  },
);

/** The printed tables of written pages. */
const tables = {
  'suites.md': () => [settingsTable(), exitCodesTable()],
  'faults.md': () => [faultsTable(), ...whatWorksWhereTables()],
  'safety.md': () => [stopConditionsTable()],
};

test.each(Object.entries(tables))(
  'the tables of %s are what the catalogues say; the same command prints them anew',
  async (name, print) => {
    const file = join(root, 'docs/testing', name);

    await expect(print().reduce(withTable, readFileSync(file, 'utf8'))).toMatchFileSnapshot(file);
  },
);

test('every key of chaos.yaml has a description in tests/reference/keys.yaml', () => {
  expect(undescribedKeys()).toEqual([]);
});

test('every pinned export is in the reference', () => {
  const names = readFileSync(join(root, 'packages/chaos/command/exports.txt'), 'utf8').trim().split('\n');
  const printed = libraryPage();

  expect(names.filter((name) => !printed.includes(`\`${name}\``))).toEqual([]);
});
