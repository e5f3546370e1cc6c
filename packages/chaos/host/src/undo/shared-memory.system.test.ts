import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { removeSharedMemory, segmentsIn } from './shared-memory.ts';

const table = '/proc/sysvipc/shm';

test('a segment goes only if a lock file has both its key and its creator', needs(existsSync(table), 'Linux'), () => {
  const { pid, stdout } = spawnSync('ipcmk', ['-M', '56'], { encoding: 'utf8' });
  const id = /\d+/.exec(stdout)![0];
  const segment = () => segmentsIn(readFileSync(table, 'utf8')).find((one) => one.id === Number(id));
  const { key } = segment()!;
  const directory = mkdtempSync(join(tmpdir(), 'shared-memory-'));
  onTestFinished(() => {
    if (segment() !== undefined) spawnSync('ipcrm', ['-m', id]);
    rmSync(directory, { recursive: true });
  });
  mkdirSync(join(directory, 'node-1/data'), { recursive: true });
  const survives = (lockPid: number, lockKey: number): boolean => {
    writeFileSync(join(directory, 'node-1/data/postmaster.pid'), `${lockPid}\n\n\n\n\n\n ${lockKey >>> 0} ${id}\n`);
    expect(removeSharedMemory(join(directory, 'processes.jsonl'))).toEqual([]);
    return segment() !== undefined;
  };

  expect([survives(pid + 1, key), survives(pid, key + 1), survives(pid, key)]).toEqual([true, true, false]);
});
