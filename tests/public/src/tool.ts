import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { install } from './install.ts';

export const folder = join(import.meta.dirname, '..');
/** This limit only ends a run that hangs. */
const RUN_WITHIN_MS = 30 * 60_000;

export interface Variant {
  readonly ORDER?: 'reversed' | 'mixed';
  /** The file of a hook with a race. */
  readonly PLANT?: string;
  /** Another release of the application. */
  readonly pin?: string;
  /** Another built checkout of the tool. */
  readonly checkout?: string;
}

export const applications = (): readonly string[] =>
  readdirSync(folder).filter((name) => existsSync(join(folder, name, 'chaos.yaml')));

export const resultsFolder = (part: string): string =>
  join(folder, '../../results', part, new Date().toISOString().replaceAll(':', '-'));

/** Runs the tool on one application. `result` is undefined where the run wrote none. */
export function runTool(name: string, out: string, flags: readonly string[], variant: Variant = {}) {
  const command = join(variant.checkout ?? join(folder, '../..'), 'packages/chaos/command/dist/main.js');
  mkdirSync(out, { recursive: true });
  // The tool refuses a folder that holds other files.
  const log = openSync(`${out}.log`, 'w');
  try {
    const { error, status } = spawnSync(
      process.execPath,
      [command, 'run', 'chaos.yaml', ...flags, '--verbose', '--out', out],
      {
        cwd: install(join(folder, name), variant.pin),
        env: { ...process.env, ORDER: variant.ORDER, PLANT: variant.PLANT },
        stdio: ['ignore', log, log],
        timeout: RUN_WITHIN_MS,
      },
    );
    if (error !== undefined) throw error;
    const file = join(out, 'result.json');
    const result: unknown = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
    return { status, result, said: readFileSync(`${out}.log`, 'utf8') };
  } finally {
    closeSync(log);
  }
}
