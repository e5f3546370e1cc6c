import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../testing/simulate.ts';
import { Sources } from './sources.ts';
import { injectedAmong, watchStacks } from './stacks-file.ts';

/** The useful files of a stack, in a project that itself lies in a folder of tests. */
async function usefulOf(stack: readonly string[], texts: Record<string, string> = {}, isInTests = false) {
  const folder = join(scratchFolder(), 'tests');
  for (const file of [...stack, ...Object.keys(texts)]) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), texts[file] ?? '');
  }
  const sources = await Sources.in(folder);
  const frames = stack.map((file) => ({ file: join(folder, file), line: 1 }));
  const own = await sources.ofCall({ protocol: 'postgres', code: '40P01', isInTests, frames });
  return (await sources.withoutRelays(own)).map(({ file }) => relative(folder, file!));
}

const npm = (...names: string[]) => names.map((name) => `node_modules/${name}/index.js`);
const manifests = {
  'node_modules/shop/package.json': '{"dependencies": {"@shop/adapter": "1", "builder": "1", "router": "1"}}',
  'node_modules/@shop/adapter/package.json': '{"dependencies": {"builder": "1"}}',
  'node_modules/mongoose/package.json': '{"dependencies": {"mongodb": "1"}}',
};

test('the injected error is found among own errors and broken lines, and its file is gone afterwards', async () => {
  const file = join(scratchFolder(), 'stacks.jsonl');
  const call = (code: string, line: number) =>
    JSON.stringify({
      protocol: 'postgres',
      code,
      frames: [
        { file: 'a.js', line },
        { file: 7, line },
      ],
    });
  {
    await using stacks = await watchStacks(file);
    writeFileSync(file, [call('23505', 1), 'null', '{"prot', call('40P01', 2), call('25P02', 3)].join('\n'));

    expect(injectedAmong(await stacks.read(), 'postgres')?.frames).toEqual([{ file: 'a.js', line: 2 }]);
    expect(injectedAmong(await stacks.read(), 'redis')).toBeUndefined();
  }
  expect(existsSync(file)).toBe(false);
});

test('the files of the tests are no place', async () => {
  const stack = ['conftest.py', 'shop/contest.py', 'shop/tests/base.py', 'test_pay.py', 'pay.e2e-spec.ts', 'manage.py'];

  expect(await usefulOf(stack, {}, true)).toEqual(['shop/contest.py']);
});

test('a function that Django runs around every statement is no place', async () => {
  const folder = scratchFolder();
  const frames = [
    { file: join(folder, 'limits.py'), function: 'restrict', line: 1 },
    { file: '/site-packages/django/db/backends/utils.py', function: '_execute_with_wrappers', line: 1 },
    { file: join(folder, 'views.py'), function: 'pay', line: 1 },
  ];

  expect(await (await Sources.in(folder)).ofCall({ frames, isInTests: false })).toMatchObject([{ function: 'pay' }]);
});

test.each([
  ['card = session.get(Card, id)', 'sqlalchemy'],
  ['session.execute(text("SELECT cents FROM cards"))', 'sql'],
])('the line "%s" is written in the terms of %s', async (line, library) => {
  const folder = scratchFolder();
  const file = join(folder, 'cards.py');
  writeFileSync(file, line);
  const sources = await Sources.in(folder);
  const frames = ['/site-packages/sqlalchemy/orm/session.py', file, '/site-packages/django/db/models/base.py'].map(
    (one) => ({ file: one, line: 1 }),
  );
  const [own] = await sources.ofCall({ frames, isInTests: false });

  expect(await sources.libraryAt(own!, frames)).toBe(library);
});

test.each(['next();', 'return execute.apply(this, given);', 'super().save(*args, **kwargs)'])(
  'the line "%s" gives way to its caller',
  async (hook) => {
    expect(await usefulOf(['hook', 'pay'], { hook, pay: 'await cursor.next();' })).toEqual(['pay']);
  },
);

test.each([
  ['the package that depends on the others is the application', npm('builder', '@shop/adapter', 'shop'), npm('shop')],
  ['a mounted package precedes its server', [...npm('builder', 'shop', 'router'), 'a.js'], [...npm('shop'), 'a.js']],
  ['a package that the project calls is a library', [...npm('builder', '@shop/adapter', 'shop'), 'a.js'], ['a.js']],
  ['a mapper alone is no application', npm('mongodb', 'mongoose'), []],
])('%s', async (_, stack, useful) => {
  expect(await usefulOf(stack, manifests)).toEqual(useful);
});

test('a package of Python is found although its distribution has another name', async () => {
  const site = '.venv/lib/python3.11/site-packages';
  const texts = {
    [`${site}/acme_shop-1.dist-info/RECORD`]: 'shop/pay.py,,',
    [`${site}/acme_shop-1.dist-info/METADATA`]: 'Requires-Dist: Acme.Db>=1',
    [`${site}/acme_db-1.dist-info/RECORD`]: 'db/run.py,,',
    [`${site}/acme_db-1.dist-info/METADATA`]: 'Requires-Dist: acme-shop; extra == "test"',
  };

  expect(await usefulOf([`${site}/db/run.py`, `${site}/shop/pay.py`, '.venv/bin/serve'], texts)).toEqual([
    `${site}/shop/pay.py`,
  ]);
});
