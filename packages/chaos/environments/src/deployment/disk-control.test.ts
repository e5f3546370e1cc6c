import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterNode, LogRecord } from '@qflow/core';
import { expect, onTestFinished, test } from 'vitest';
import { diskControl } from './disk-control.ts';
import type { NodeProcess } from './node-process.ts';

const node = { name: 'n1', index: 0 } as ClusterNode;
const eachByte = (log: Uint8Array): LogRecord[] => [...log].map((_, start) => ({ start, end: start + 1 }));

test.each([
  { log: '', logRecords: eachByte, tear: false, flip: false },
  { log: 'a', logRecords: eachByte, tear: true, flip: false },
  { log: 'ab', logRecords: eachByte, tear: true, flip: true },
  { log: '', logRecords: undefined, tear: false, flip: false },
  { log: 'ab', logRecords: undefined, tear: true, flip: true },
])('the log "$log" has records for just the damage that succeeds: %#', async ({ log, logRecords, ...expected }) => {
  const directory = await mkdtemp(join(tmpdir(), 'disk-control-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const logFile = join(directory, 'node.log');
  const process = {
    state: () => 'gone',
    volume: { path: join(directory, 'data') },
    specification: { logFile, logRecords },
  };
  const disks = diskControl(() => process as unknown as NodeProcess, directory, { faultEvent: () => undefined });

  for (const damage of ['tear', 'flip'] as const) {
    await writeFile(logFile, log);
    expect(await disks.hasRecordsFor?.(node, damage)).toBe(expected[damage]);
    const done = disks[damage](node);
    await (expected[damage] ? done : expect(done).rejects.toThrow('is left as it is'));
  }
});
