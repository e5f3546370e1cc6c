import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../testing/simulate.ts';
import { changesSince } from './changes.ts';

const [OLD, NEW] = ['def spend(): return 1\n', 'def spend(): return 2\n'];

function repository() {
  const cwd = scratchFolder();
  const git = (...words: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.org', ...words], {
      cwd,
      stdio: 'pipe',
    });
  function write(path: string, text = NEW): void {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }
  function commit(path: string, text?: string): void {
    write(path, text);
    git('add', '--all');
    git('commit', '--message', path);
  }
  git('init', '--initial-branch', 'main');
  commit('api/cards.py', OLD);
  git('checkout', '-b', 'work');
  return { cwd, git, write, commit };
}

test('committed, uncommitted and untracked changes count, and those of the other branch do not', async () => {
  const { cwd, git, write, commit } = repository();
  git('checkout', 'main');
  commit('requirements.txt');
  git('checkout', 'work');
  commit('shared/bücher "a".py');
  write('api/cards.py');
  write('api/new.py');

  const { sources, whyAll } = await changesSince('main', join(cwd, 'api'));

  expect(whyAll).toBeUndefined();
  expect([...sources.values()].map(({ path }) => path)).toEqual(['api/cards.py', 'shared/bücher "a".py', 'api/new.py']);
});

test.each([
  'requirements-dev.txt',
  'package-lock.json',
  'site/settings/base.py',
  'tests/settings.py',
  'api/migrations/0002.py',
  'spend.sql',
  'main.go',
  'chaos.yaml',
])('%s selects everything', async (path) => {
  const { cwd, commit } = repository();
  commit(path);

  expect(await changesSince('main', cwd)).toMatchObject({ whyAll: `${path} has changed` });
});

test('a deleted source selects everything, and a broken one has changed as a whole', async () => {
  const { cwd, write } = repository();
  write('api/cards.py', 'def (');
  expect([...(await changesSince('main', cwd)).sources.values()]).toMatchObject([{ hasChangedOutsideFunctions: true }]);

  rmSync(join(cwd, 'api/cards.py'));
  expect(await changesSince('main', cwd)).toMatchObject({ whyAll: 'api/cards.py is gone' });
});

test('pages, results, installed packages and the baseline file are no change', async () => {
  const { cwd, write, commit } = repository();
  for (const path of ['README.md', 'known.yaml', '.github/workflows/ci.yml']) commit(path);
  for (const path of [
    'out/result.json',
    'out/a/b.json',
    'env/pyvenv.cfg',
    'env/bin/a.py',
    'node_modules/a/package.json',
    'tool.tgz',
  ])
    write(path);

  const { sources, whyAll } = await changesSince('main', cwd, [join(cwd, 'known.yaml')]);

  expect([sources.size, whyAll]).toEqual([0, undefined]);
});

test('a wrong name, a folder without git and a shallow clone each get their fix', async () => {
  const [{ cwd, git, commit }, clone] = [repository(), scratchFolder()];
  await expect(changesSince('mian', cwd)).rejects.toThrow('check its name');
  await expect(changesSince('--all', cwd)).rejects.toThrow('name a branch');
  await expect(changesSince('main', clone)).rejects.toThrow('run the tool in a clone');

  commit('api/cards.py');
  git('clone', '--depth=1', `file://${cwd}`, clone);
  const fix = await changesSince('origin/main', clone).catch(({ message }) => message.split('run: git ')[1]);
  git('-C', clone, ...fix.replaceAll("'", '').split(' '));
  expect((await changesSince('origin/main', clone)).sources.size).toBe(1);
});
