import { realpath } from 'node:fs/promises';
import { Misuse } from '@qflow/core';
import { ProgramFailed, runProgram } from '@qflow/host/programs';

/** A project may lack an entry in `.gitignore` for these. */
const INSTALLED = ['node_modules', 'site-packages', '__pycache__', '.*_cache'];

/** The work tree around a folder, beside its merge base with `ref`. Paths start at `root`. @throws Misuse */
export async function openRepository(ref: string, directory: string) {
  const refuse = (why: string): never => {
    throw new Misuse('--since', `--since ${ref}: ${why}`);
  };
  let root = directory;
  const tryGit = async (...words: string[]): Promise<string> =>
    (await runProgram(['git', '--no-optional-locks', ...words], { directory: root, variables: process.env })).output;
  const git = (...words: string[]): Promise<string> => tryGit(...words).catch((thrown) => refuse(describe(thrown)));
  const list = async (command: string, ...words: string[]) =>
    (await git(command, '-z', ...words)).split('\0').slice(0, -1);

  if (!/^[^-]/.test(ref)) refuse('name a branch or a commit, as in --since origin/main');
  root = await realpath((await git('rev-parse', '--show-toplevel')).replace(/\n$/, ''));
  const base = (await tryGit('merge-base', ref, 'HEAD').catch(() => '')).trim();
  if (base === '' && (await git('rev-parse', '--is-shallow-repository')).trim() === 'true')
    refuse(
      `this clone is shallow, and lacks the merge base; set "fetch-depth: 0" in actions/checkout, or run: git fetch --unshallow origin '+refs/heads/*:refs/remotes/origin/*'`,
    );
  if (base === '')
    refuse('git knows no such branch or commit that shares a history with HEAD; fetch it, or check its name');

  const difference = (filter: string) =>
    list('diff', '--name-only', '--no-renames', `--diff-filter=${filter}`, base, '--');
  return {
    root,
    base,
    added: await difference('A'),
    deleted: await difference('D'),
    modified: await difference('ad'),
    tracked: await list('ls-files', '--recurse-submodules'),
    untracked: await list(
      'ls-files',
      '--others',
      '--exclude-standard',
      ...INSTALLED.map((name) => `--exclude=${name}`),
    ),
    hunksOf: (path: string) => git('diff', '--unified=0', '--no-ext-diff', '--no-color', base, '--', path),
    textAtBase: (path: string) => git('cat-file', 'blob', `${base}:${path}`),
  };
}

function describe(thrown: unknown): string {
  if (!(thrown instanceof ProgramFailed)) throw thrown;
  if (thrown.isMissing) return 'git is not installed; install it, or leave out the flag';
  return `git failed (${thrown.errors.split('\n')[0] || thrown.message}); run the tool in a clone, or leave out the flag`;
}
