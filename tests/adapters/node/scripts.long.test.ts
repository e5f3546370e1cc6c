import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { expectOnlyTheBug } from './only-the-bug.ts';
import { shop } from './shop.ts';

vi.setConfig({ testTimeout: 600_000 });

/** The shop, with further files. An object is written as JSON. */
async function shopWith(command: string, files: Readonly<Record<string, string | object>>) {
  const variables = { npm_config_update_notifier: 'false' };
  const copy = copyOf(await shop(command, { node: 24, packages: 'scripts', variables }));
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(dirname(join(copy.cwd, file)), { recursive: true });
    writeFileSync(join(copy.cwd, file), typeof content === 'string' ? content : JSON.stringify(content));
  }
  return copy;
}

const OPTIONS = 'NODE_OPTIONS=--title=shop';
const KEEPS_OPTIONS = "require('node:assert').equal(process.title, 'shop');";

test.each([
  ['npm test', `${OPTIONS} jest compliance`],
  ['yarn test', `${OPTIONS} jest compliance`],
  ['npm test', `cross-env ${OPTIONS} jest compliance`],
  ['sh test.sh', `${OPTIONS} jest compliance`],
])('%s keeps the adapter, and the options, in "%s"', async (command, script) => {
  const jest = { testRegex: '\\.spec\\.js$', setupFiles: ['./options.js'] };
  const files = { 'package.json': { scripts: { test: script }, jest }, 'test.sh': script, 'options.js': KEEPS_OPTIONS };

  expectOnlyTheBug(await (await shopWith(command, files)).run('races'));
});

/** The lock lasts as long as the pool, so a test fails where two packages overlap. */
const specOf = (action: string): string => `
  const { store, actions } = require('../../cards.js');
  const post = require('../../clients.js').supertest(actions);
  it('${action}', async () => {
    await store.open();
    await store.pool.query('select pg_try_advisory_lock(1) as free').then(({ rows }) => expect(rows[0].free).toBe(true));
    expect(await post('/cards/' + (await store.create()) + '/${action}')).toBe(200);
  });
  afterAll(() => store.close());`;

const monorepo = (script: string) => ({
  'package.json': { name: 'shop', packageManager: 'npm@10.9.0', workspaces: ['apps/*'], scripts: { test: script } },
  'turbo.json': { tasks: { test: {} } },
  'apps/a/package.json': { name: 'a', scripts: { test: 'vitest run --globals' } },
  'apps/a/a.spec.js': specOf('redeem'),
  'apps/b/package.json': { name: 'b', scripts: { test: 'jest' } },
  'apps/b/b.spec.js': specOf('spend'),
});

test.each(['turbo run test', 'turbo run test --env-mode strict --no-cache --concurrency=4'])(
  '"%s" runs the tests of each package in each worker, and caches no result',
  async (script) => {
    const { cwd, run } = await shopWith('npm test', monorepo(script));

    expectOnlyTheBug(await run('races'));
    expect(existsSync(join(cwd, '.turbo/cache'))).toBe(false);
  },
);

test.each([
  ['NODE_OPTIONS=--no-warnings', 'write NODE_OPTIONS="$NODE_OPTIONS --no-warnings" there'],
  ['env -i', 'pass NODE_OPTIONS and QFLOW_CHAOS_ADAPTER on'],
])('a runner that "%s" starts past PATH stops the run before its tests end', async (prefix, fix) => {
  const files = {
    'package.json': { scripts: { test: `${prefix} ${process.execPath} node_modules/jest/bin/jest.js endless` } },
    'endless.spec.js': "it('never ends', () => new Promise(() => setInterval(() => {}, 1000)), 1e9);",
  };

  const { status, said } = await (await shopWith('npm test', files)).run('races');

  expect(said).toContain(fix);
  expect(status, said).toBe(3);
});
