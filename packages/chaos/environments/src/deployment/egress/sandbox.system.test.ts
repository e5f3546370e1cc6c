import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../../tests/support/needs.ts';
import { openNamespace } from './namespace.ts';
import { privateFilesOf, sandboxIn } from './sandbox.ts';

const isOnDisk = /^(ext|xfs|btrfs)/.test(`${spawnSync('stat', ['-fc', '%T', tmpdir()]).stdout}`);
const hasNamespaces = spawnSync('unshare', ['-rn', 'true']).status === 0;
const equipped = needs(isOnDisk && hasNamespaces, 'user namespaces, and TMPDIR on ext4, XFS or Btrfs');

test('the private copy of an appended file lies on disk, and ends with the sandbox', equipped, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'sandbox-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const deployment = join(directory, 'deployment');
  mkdirSync(deployment);
  writeFileSync(join(directory, 'app.log'), 'old\n');
  const files = privateFilesOf({ directory, sockets: [] }, deployment, 1);
  const namespace = await openNamespace({ ports: [], routes: [] }, { isPrivileged: false, files });
  onTestFinished(namespace.close);
  const append = sandboxIn(namespace).wrap({ executable: 'tee', arguments: ['-a', 'app.log'], directory });

  execFileSync(append.executable, append.arguments, { input: 'new\n' });

  // This process would not see a file in the memory of that namespace.
  const copies = globSync(`${files.scratch}/*/upper/**/app.log`).map((path) => readFileSync(path, 'utf8'));
  expect([copies, readFileSync(join(directory, 'app.log'), 'utf8')]).toEqual([['old\nnew\n'], 'old\n']);
  await namespace.close();
  expect(existsSync(files.scratch)).toBe(false);
});
