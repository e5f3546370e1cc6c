import processes from 'node:child_process';
import { basename } from 'node:path';
import { SETTINGS_VARIABLE } from '../../contract.ts';
import { wrap } from '../hooks/wrap.ts';
import { state } from '../pause/state.ts';
import { settings } from '../tool/settings.ts';
import { isCompiling, refusal } from './refusal.ts';

/** A child of a case could not put its files back at a reset, so one of Node.js is refused too. */
function check(command: string): void {
  if (!state.isPaused || isCompiling()) return;
  const program = command.split(/\s+/).find((word) => word !== '' && !word.includes('=')) ?? '';
  throw refusal('process', basename(program.replace(/["']/g, '')));
}

/** A test may give its server an environment of its own, in which no connection would be led to the run's stores. */
function withAdapter(variables: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const own = variables.NODE_OPTIONS ?? '';
  const NODE_OPTIONS = own.includes(__filename) ? own : `--require ${JSON.stringify(__filename)} ${own}`.trim();
  return { [SETTINGS_VARIABLE]: JSON.stringify(settings), ...variables, NODE_OPTIONS };
}

export function guardProcesses(): void {
  wrap(processes.ChildProcess.prototype, 'spawn', (spawn, [options]) => {
    const { file, args = [], envPairs = [] } = options;
    check(/sh$/.test(file) && args[1] === '-c' ? args[2] : basename(file));
    const variables = withAdapter(Object.fromEntries(envPairs.map((pair: string) => pair.split(/=(.*)/s))));
    return spawn({ ...options, envPairs: Object.entries(variables).map((pair) => pair.join('=')) });
  });
  for (const name of ['spawnSync', 'execSync', 'execFileSync']) {
    wrap(processes, name, (run, args) => {
      check(String(args[0]));
      return run(...args.map((one) => (one?.env ? { ...one, env: withAdapter(one.env) } : one)));
    });
  }
}
