import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { root } from '../../workspaces.ts';
import { project } from '../run.ts';

export const [CREATE, TIP, SHIP, CANCEL] = [
  'POST /orders',
  'POST /orders/*/tip',
  'POST /orders/*/ship',
  'POST /orders/*/cancel',
] as const;

export const lostTip = [
  'app.mjs',
  "tip + $2 where id = $1', [id, cents]",
  "$2 where id = $1', [id, (await orderOf(id)).tip + cents]",
] as const;

const targets = {
  tests: { tests: { run: [process.execPath, '--test', 'orders.spec.mjs'] } },
  traffic: {
    start: [process.execPath, 'app.mjs'],
    env: { PORT: '{port}', DATABASE_URL: '{db}' },
    traffic: { run: [process.execPath, 'orders.spec.mjs'], env: { SERVER_URL: '{url}' } },
  },
};

/** A repository with the application of this folder. */
export function repository(source: keyof typeof targets, keys: object = {}) {
  const { cwd, run } = project({ target: { services: { db: 'postgres' }, ...targets[source], ...keys } });
  const git = (...words: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.org', ...words], { cwd });
  function commit(): void {
    git('add', '--all');
    git('commit', '--message', 'A change');
  }
  function edit(file: string, before: string, after: string): void {
    const text = readFileSync(join(cwd, file), 'utf8');
    expect(text).toContain(before);
    writeFileSync(
      join(cwd, file),
      text.replace(before, () => after),
    );
  }
  async function since(...words: string[]) {
    const ended = await run(...words, '--since', 'HEAD');
    const selected = Object.keys(ended.endpoints).filter((name) => ended.endpoints[name] !== 'not-selected');
    return { ...ended, selected: selected.sort() };
  }
  cpSync(import.meta.dirname, cwd, { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'));
  writeFileSync(join(cwd, '.gitignore'), 'qflow-chaos\n');
  git('init', '--quiet');
  commit();
  return { cwd, run, since, edit, commit };
}
