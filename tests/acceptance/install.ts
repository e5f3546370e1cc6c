import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { root } from '../workspaces.ts';

/** Packs what `npm run build` has left in dist/, and installs it into a new project. Returns what npm said. */
export function installPackage(project: string): string {
  const npm = (...words: readonly string[]) => {
    const { status, stdout, stderr } = spawnSync('npm', words, { cwd: project, encoding: 'utf8' });
    if (status !== 0) throw new Error(`npm ${words.join(' ')} ended with ${status}:\n${stdout}${stderr}`);
    return stdout + stderr;
  };
  // The scripts would build dist/ anew, while other tests run the command there.
  npm('pack', '--ignore-scripts', root);
  const packed = readdirSync(project).map((file) => `./${file}`);
  writeFileSync(join(project, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  return npm('install', '--prefer-offline', '--no-audit', '--no-fund', ...packed);
}

/** The two files that a user may get. `npm run build` has made the wheel, and `setup` the other. */
export function packedFiles() {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return {
    wheel: join(root, `qflow_chaos-${version}-py3-none-any.whl`),
    'npm package': join(process.env.QFLOW_TEST_PROJECT!, `qflow-chaos-${version}.tgz`),
  };
}

/** Vitest calls this once before the acceptance tests. */
export function setup({ config }: TestProject): () => void {
  const project = config.env.QFLOW_TEST_PROJECT!;
  mkdirSync(project);
  installPackage(project);
  return () => rmSync(project, { recursive: true, force: true });
}
