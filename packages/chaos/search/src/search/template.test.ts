import { expect, test } from 'vitest';
import { templateOf } from './template.ts';

test.each([
  ['2026-01-02T03:04:05.678Z compaction started with 17 items', 'compaction started with * items'],
  ['812:M 02 Jan 2026 03:04:05.678 * Background saving started by pid 9', 'Background saving started by pid'],
  ['{"level":"info","ts":1.5,"msg":"8e9e05c5 became leader at term 2"}', 'became leader at term'],
  ['time=03:04 level=warn msg="lost peer n2" retry=3', 'lost peer'],
  ['\u001b[32mINFO\u001b[0m wrote /var/lib/a.log (4 KiB)', 'INFO* wrote * KiB'],
  ['login with *** refused', 'login with * refused'],
  ['12 34', null],
])('%s', (line, template) => {
  expect(templateOf(line)).toBe(template);
});
