import { appendFileSync, mkdtempSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { CoverageLog } from './coverage-log.ts';

function emptyLog(): CoverageLog {
  const folder = mkdtempSync(join(tmpdir(), 'coverage-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return new CoverageLog(join(folder, 'stacks'));
}

test('a line is taken once, when it is whole', () => {
  const log = emptyLog();
  expect(log.take()).toEqual([]);
  appendFileSync(log.path, '{"file":"/ä",');
  expect(log.take()).toEqual([]);
  appendFileSync(log.path, '"line":1}\n');
  expect([log.take(), log.take()]).toEqual([[{ file: '/ä', line: 1 }], []]);
});

test('invalid and torn lines hide no other', () => {
  const log = emptyLog();
  appendFileSync(log.path, 'null\n{"file":"/a","line":0}\n{"service":"api"}\n{"fi{"service":"api","loaded":"/a"}\n');
  expect(log.take()).toEqual([{ service: 'api', loaded: '/a' }]);
});

test('a log that is too long to read counts as blind', () => {
  const log = emptyLog();
  appendFileSync(log.path, '');
  truncateSync(log.path, 65 * 2 ** 20);
  expect(log.take()).toEqual([{ service: '', isBlind: true }]);
});
