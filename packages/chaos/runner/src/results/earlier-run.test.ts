import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { identityOf } from '@qflow/host';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { activeWriter, printUnfinished } from './earlier-run.ts';

let place: string;
beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), 'earlier-'));
  return () => rmSync(place, { recursive: true });
});

function writerBy(content: object, writtenAt = new Date()): number | undefined {
  writeFileSync(join(place, 'unfinished.json'), JSON.stringify(content));
  utimesSync(join(place, 'unfinished.json'), writtenAt, writtenAt);
  return activeWriter(place);
}

async function started(script: string): Promise<number> {
  writeFileSync(join(place, script), 'console.log(); process.stdin.resume()');
  const child = spawn(process.execPath, [script], { cwd: place });
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  return child.pid!;
}

test('a writer is known by its pid, start time and boot', () => {
  const [pid, writer] = [process.ppid, identityOf(process.ppid)];

  expect(JSON.parse(printUnfinished([]))).toMatchObject({ pid: process.pid, writer: identityOf(process.pid) });
  expect(writerBy({ pid, writer })).toBe(pid);
  expect(writerBy({ pid, writer: { ...writer, startTime: '1' } })).toBeUndefined();
  expect(writerBy({ pid, writer: { ...writer, bootId: 'earlier' } })).toBeUndefined();
});

test('a bare pid counts only for a run that is older than the file', async () => {
  const pid = await started('qflow-chaos.js');

  expect(writerBy({ pid })).toBe(pid);
  expect(writerBy({ pid }, new Date(Date.now() - 3_600_000))).toBeUndefined();
  expect(writerBy({ pid: 1, experiments: [{ id: 'app/server-killed' }] })).toBeUndefined();
});

test.runIf(process.platform === 'linux')('a bare pid of another program of Node.js is no writer', async () => {
  expect(writerBy({ pid: await started('web.js') })).toBeUndefined();
});
