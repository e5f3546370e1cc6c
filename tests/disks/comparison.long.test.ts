import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { findProgram } from '../../packages/chaos/host/src/processes/find-program.ts';
import { bundled } from '../support/bundled.ts';
import { needs } from '../support/needs.ts';
import { seedCount } from '../support/seeds.ts';

const PATH = `${process.env.PATH}:/usr/sbin:/sbin`;
const isPossible =
  process.getuid?.() === 0 && existsSync('/dev/loop-control') && findProgram('xfs_io', PATH) !== undefined;

const timeout = 1_800_000;

async function compared(real: string, cases: number, model = real) {
  const folder = mkdtempSync(join(tmpdir(), 'real-disk-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const main = await bundled(join(import.meta.dirname, 'main.ts'), folder);
  const program = [process.execPath, main, folder, real, String(cases), model];
  return JSON.parse((await promisify(execFile)('unshare', ['--mount', ...program], { env: { PATH }, timeout })).stdout);
}

const options = { ...needs(isPossible, 'root, loop devices and apt-get install xfsprogs'), timeout };

describe('the crash model', options, () => {
  test.for(['ext4', 'xfs'])('leaves only states that real %s can leave', async (filesystem, { annotate }) => {
    const cases = seedCount(40, 400);
    const result = await compared(filesystem, cases);
    await annotate(JSON.stringify(result));

    expect(result.differing).toEqual([]);
    expect(result.withLosses).toBeGreaterThan(cases / 2);
  });

  test('of ext4 differs from real XFS, so the comparison can fail', async () => {
    expect((await compared('xfs', 40, 'ext4')).differing).not.toEqual([]);
  });
});
