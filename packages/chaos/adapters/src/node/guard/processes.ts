import processes from 'node:child_process';
import { basename } from 'node:path';
import { wrap } from '../hooks/wrap.ts';
import { state } from '../pause/state.ts';
import { isCompiling, refusal } from './refusal.ts';

/** A child of a case could not put its files back at a reset, so one of Node.js is refused too. */
function check(command: string): void {
  if (!state.isPaused || isCompiling()) return;
  const program = command.split(/\s+/).find((word) => word !== '' && !word.includes('=')) ?? '';
  throw refusal('process', basename(program.replace(/["']/g, '')));
}

export function guardProcesses(): void {
  wrap(processes.ChildProcess.prototype, 'spawn', (spawn, [options]) => {
    const { file, args = [] } = options;
    check(/sh$/.test(file) && args[1] === '-c' ? args[2] : basename(file));
    return spawn(options);
  });
  for (const name of ['spawnSync', 'execSync', 'execFileSync']) {
    wrap(processes, name, (run, args) => {
      check(String(args[0]));
      return run(...args);
    });
  }
}
