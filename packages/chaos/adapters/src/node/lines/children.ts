import { ChildProcess } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { canPreload, preloadOption } from '../../launch/preload.ts';
import { quietly } from '../../quietly.ts';
import { around } from '../hooks/wrap.ts';

interface Spawn {
  readonly file: string;
  readonly args: readonly string[];
  readonly cwd?: string;
  readonly uid?: number;
  envPairs: readonly string[];
}

const withoutAdapter = (options: string): string => options.replace(preloadOption(__filename), '');

/** Takes the adapter out of the `NODE_OPTIONS` of children that could not load it, such as the script of `npm start`. */
export function spareChildren(): void {
  around(ChildProcess.prototype, 'spawn', (_, [spawn], proceed) => {
    quietly(() => spare(spawn as Spawn));
    return proceed();
  });
  if (process.getuid?.() !== 0) return;
  around(process, 'setuid', (_, __, proceed) => {
    const result = proceed();
    const isReadable = quietly(() => accessSync(__filename, constants.R_OK) === undefined);
    if (!isReadable && process.env.NODE_OPTIONS) process.env.NODE_OPTIONS = withoutAdapter(process.env.NODE_OPTIONS);
    return result;
  });
}

function spare(spawn: Spawn): void {
  const { file, args, cwd, uid, envPairs } = spawn;
  const environment = Object.fromEntries(envPairs.map((pair) => pair.split(/=(.*)/s)));
  const launch = { executable: file, arguments: args.slice(1), environment, directory: cwd };
  if ((!uid || uid === process.getuid?.()) && canPreload(launch)) return;
  spawn.envPairs = envPairs.map((pair) => (pair.startsWith('NODE_OPTIONS=') ? withoutAdapter(pair) : pair));
}
