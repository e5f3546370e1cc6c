import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

test('a write that fits only in part leaves the old file, and nothing beside it', () => {
  const folder = mkdtempSync(join(tmpdir(), 'replace-file-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'file'), 'old');
  const built = new URL('../../dist/results/replace-file.js', import.meta.url);
  const script = `import('${built}').then(({ replaceFile }) => replaceFile('file', 'x'.repeat(10_000)))`;

  const { stderr } = spawnSync('sh', ['-c', 'ulimit -f 1; exec "$0" -e "$1"', process.execPath, script], {
    cwd: folder,
    encoding: 'utf8',
  });

  expect(stderr).toContain('EFBIG');
  expect([readdirSync(folder), readFileSync(join(folder, 'file'), 'utf8')]).toEqual([['file'], 'old']);
});
