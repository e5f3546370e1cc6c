import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { AdapterLog } from './adapter-log.ts';

function emptyLog() {
  const folder = mkdtempSync(join(tmpdir(), 'adapter-log-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const log = new AdapterLog(join(folder, 'log')).read();
  function after(text: string) {
    appendFileSync(join(folder, 'log'), text);
    return log.read().attempts.all();
  }
  return { log, after };
}

test('counts each line once, when it is whole', () => {
  const { log, after } = emptyLog();

  expect(after('{"pid":7}\n{"host":"a.test","port":25}\n{"host":"A.te')).toMatchObject([{ attempts: 1 }]);
  expect(after('st","port":25}\n')).toEqual([{ host: 'a.test', port: 25, attempts: 2 }]);
  expect([...log.pids]).toEqual([7]);
});

test('skips malformed lines, and keeps control characters out of names', () => {
  const lines = ['null', '{"host":1}', 'x'.repeat(200_000), '{"host":"a\\u001b.test","port":-1}', ''];

  expect(emptyLog().after(lines.join('\n'))).toEqual([{ host: 'a?.test', attempts: 1 }]);
});

test('keeps few of many addresses, and counts all attempts', () => {
  const all = emptyLog().after(Array.from({ length: 1_000 }, (_, number) => `{"host":"${number}.test"}\n`).join(''));

  expect(all).toHaveLength(256);
  expect(all.reduce((sum, { attempts }) => sum + attempts, 0)).toBe(1_000);
});
