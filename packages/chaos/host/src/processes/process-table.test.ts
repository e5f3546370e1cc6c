import { spawn } from 'node:child_process';
import { expect, test } from 'vitest';
import { processTableCompliance } from '../compliance/process-table-compliance.ts';
import { parseStat, procFiles } from './process-tables/proc-files.ts';
import { psCommand } from './process-tables/ps-command.ts';

processTableCompliance('/proc', () => procFiles);
processTableCompliance('ps', psCommand);

test('a process shows its variables also while it changes its program', ({ onTestFinished }) => {
  const again = 'exec /bin/sh -c "$AGAIN"';
  const child = spawn('/bin/sh', ['-c', again], { env: { AGAIN: again }, stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));

  const shown = Array.from({ length: 500 }, () => procFiles.variableOf(child.pid!, 'AGAIN'));

  expect(new Set(shown)).toEqual(new Set([again]));
});

test('a program whose name looks like the rest of the line does not mislead', () => {
  const fields = ['T', '7', '8', ...Array.from({ length: 16 }, (_, index) => `${index}`), '4242', '0'];

  expect(parseStat(`17 (evil) R 1 (x)\n) ${fields.join(' ')}`)).toEqual({
    pid: 17,
    parent: 7,
    group: 8,
    letter: 'T',
    startTime: '4242',
  });
});

test('a line that is cut short is nothing', () => {
  expect(parseStat('17 (node) R 1')).toBeNull();
});
