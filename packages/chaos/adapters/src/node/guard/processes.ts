import processes from 'node:child_process';
import { basename } from 'node:path';
import { inspect } from 'node:util';
import { wrap } from '../hooks/wrap.ts';
import { isGuarding } from '../pause/memory.ts';
import { tell } from '../tool/channel.ts';
import { settings } from '../tool/settings.ts';
import { isCompiling, refusal } from './refusal.ts';
import { repeatsSetUp } from './set-up.ts';

/** A child of a case could not put its files back at a reset, so one of Node.js is refused too. */
function check(command: string): void {
  if (!isGuarding() || isCompiling()) return;
  const program = command.split(/\s+/).find((word) => word !== '' && !word.includes('=')) ?? '';
  throw refusal('process', basename(program.replace(/["']/g, '')));
}

/** No adapter runs in a program such as curl, so only its arguments show where it connects. */
function tellUrls(program: string, words: readonly unknown[]): void {
  const name = basename(program.split(' ')[0]!);
  const urls = words.flatMap((word) => (typeof word === 'string' && word.match(/[a-z][a-z\d+]*:\/\/[^\s"']+/g)) || []);
  if (settings.tests.isObserving && urls.length > 0 && !/^(python[\d.]*|node)$/.test(name))
    tell('program', { name, urls });
}

const WHOLE = { depth: 3, maxArrayLength: null, maxStringLength: null };

export function guardProcesses(): void {
  wrap(processes.ChildProcess.prototype, 'spawn', (spawn, [options]) => {
    const { file, args = [] } = options;
    check(/sh$/.test(file) && args[1] === '-c' ? args[2] : basename(file));
    tellUrls(file, args);
    return spawn(options);
  });
  for (const name of ['spawnSync', 'execSync', 'execFileSync']) {
    wrap(processes, name, (run, args) => {
      // Only a synchronous start has all its input among its arguments.
      if (!repeatsSetUp(name, inspect(args, WHOLE))) check(String(args[0]));
      tellUrls(String(args[0]), args.flat());
      return run(...args);
    });
  }
}
