import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { root } from '../workspaces.ts';

const example = join(root, 'examples/qflow');

/** The shell blocks below a heading of the example's page. */
export function commandsBelow(heading: string): string[] {
  const sections = readFileSync(join(example, 'README.md'), 'utf8').split(/^## /m);
  const section = sections.find((text) => text.startsWith(heading)) ?? '';
  return [...section.matchAll(/^```sh\n([\s\S]*?)^```/gm)].map(([, block = '']) => block);
}

/** Runs commands in one shell, in a copy of the example, and returns their output. */
export function follow(commands: readonly (string | undefined)[]): string {
  expect(commands).not.toContain(undefined);
  const directory = mkdtempSync(join(tmpdir(), 'qflow-example-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  cpSync(example, directory, { recursive: true });
  const script = [
    '(cd "$ROOT" && bash .ci/beds/parts/qflow-image.sh)',
    'npx() { shift; node "$ROOT/packages/qflow/node/dist/bundle/qflow-node-loader.cjs" "$@"; }',
    ...commands,
  ];
  const { status, stdout, stderr } = spawnSync('bash', ['-euxo', 'pipefail', '-c', script.join('\n')], {
    cwd: directory,
    env: { ...process.env, ROOT: root, QFLOW_IMAGE: 'localhost/bed/qflow:1' },
    encoding: 'utf8',
    timeout: 540_000,
  });
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}
