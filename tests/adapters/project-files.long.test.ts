import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { bundledCommand, root } from '../workspaces.ts';
import { modulesOf } from './node/packages.ts';
import { copyOf } from './project.ts';

vi.setConfig({ testTimeout: 600_000 });

const cardsWith = async (...command: readonly string[]) =>
  copyOf({ folder: join(root, 'examples/supertest'), command, modules: await modulesOf('quick') });

/** Every file of a run but the data of its stores. */
const outputsIn = (out: string): readonly string[] =>
  readdirSync(out, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.includes('/node-') && statSync(join(out, name)).isFile())
    .map((name) => join(out, name));

test("a URL after a line of spaces in .env names the run's store", async () => {
  const check = 'test "$DIRECT_URL" = "postgresql://dev@127.0.0.1:$PGPORT/shop_dev" && npm test';
  const { cwd, run } = await cardsWith('sh', '-c', check);
  writeFileSync(join(cwd, '.env'), 'DEBUG=1\n  \nDIRECT_URL=postgresql://dev@db.invalid/shop_dev\n');

  const tried = await run('--try');

  expect(tried.status, tried.said).toBe(0);
});

test('no output has a secret of .env', async () => {
  const { cwd, run } = await cardsWith('npm', 'test');
  writeFileSync(join(cwd, '.env'), 'PAYMENT_API_KEY=MadeUp1k9Xq7\nSMTP_URL=smtp://ada:MadeUp2p5Hs1@mail.invalid\n');
  const tests = readFileSync(join(cwd, 'cards.test.js'), 'utf8')
    .replace('{ cents: 60 }', "{ cents: 60, remark: 'with MadeUp1k9Xq7 and MadeUp2p5Hs1' }")
    .concat("console.log('paying with MadeUp1k9Xq7 and MadeUp2p5Hs1');\n");
  writeFileSync(join(cwd, 'cards.test.js'), tests);

  const { status, said, out } = await run('races', '--report', 'html,markdown,sarif,junit,csv');
  writeFileSync(join(cwd, 'cards.test.js'), "throw new Error('no login for MadeUp2p5Hs1');");
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module", "scripts": { "test": "node cards.test.js" } }');
  const tried = await run('--try', '--with', 'postgres');

  expect(status, said).toBe(1);
  expect(said).toContain('with *** and ***');
  expect(tried.said).toContain('no login for ***');
  expect(said + tried.said).not.toContain('MadeUp');
  expect([out, tried.out].flatMap(outputsIn).filter((file) => readFileSync(file).includes('MadeUp'))).toEqual([]);
});

test('a failed run leaves git clean, and reports whose texts are right', async () => {
  const { cwd, run } = await cardsWith('npm', 'test');
  const file = join(cwd, 'cards.test.js');
  writeFileSync(file, readFileSync(file, 'utf8').replace('a card pays', 'price<balance'));
  // The results lie beside the project.
  const git = (...words: string[]) => execFileSync('git', words, { cwd: join(cwd, '..'), encoding: 'utf8' });
  git('init', '--quiet');
  const before = git('status', '--porcelain', '--untracked-files=all');

  const { status, said, out } = await run('races', '--report', 'markdown,sarif');

  expect(status, said).toBe(1);
  expect(git('status', '--porcelain', '--untracked-files=all')).toBe(before);
  expect(readFileSync(join(out, 'report.md'), 'utf8')).toMatch(/Again: `.*price<balance/);
  expect(readFileSync(join(out, 'report.sarif'), 'utf8')).toContain('POST /cards/{{id}}/spend');
});

test('a run inside the tests is refused, the outer run quotes why, and the next run starts', async () => {
  const { cwd, run } = await cardsWith('npm', 'test');
  const manifest = readFileSync(join(cwd, 'package.json'), 'utf8');
  const tool = JSON.stringify(bundledCommand);
  const scripts = { test: `node ${tool} test -- node --test` };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ ...JSON.parse(manifest), scripts }));

  const nested = await run();
  writeFileSync(join(cwd, 'package.json'), manifest);
  const next = await run('--try');

  expect(nested.status, nested.said).toBe(3);
  expect(nested.said).toContain('a run cannot start inside the tests of another run');
  expect(next.status, next.said).toBe(0);
});
