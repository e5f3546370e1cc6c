import {
  closeSync,
  constants,
  existsSync,
  fchownSync,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  realpathSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { Output } from './process-context.ts';
import type { Recipe } from './recipe.ts';

const { O_APPEND, O_CREAT, O_EXCL, O_NOCTTY, O_NOFOLLOW, O_NONBLOCK, O_WRONLY } = constants;

/** Opens a destination of output again. Without a reader a pipe fails at once. */
export const openOutput = (output: Output): number =>
  openOwned(output, output.kind === 'pipe' ? 0 : O_APPEND | O_NOCTTY | O_NOFOLLOW);

/** Descriptors for standard output and error. A lost destination must not keep the service down. */
export function openOutputs({ outputs = [], spareLog = '/dev/null' }: Recipe): readonly number[] {
  return [outputs[0], outputs[1]].map((output) => {
    try {
      if (output !== undefined && output.kind !== 'socket') return openOutput(output);
    } catch {
      // Its terminal or its reader is gone.
    }
    mkdirSync(dirname(spareLog), { recursive: true, mode: 0o700 });
    return openSync(spareLog, 'a', 0o600);
  });
}

export const readPidFile = (path: string): number | undefined =>
  existsSync(path) ? Number.parseInt(readFileSync(path, 'utf8'), 10) : undefined;

export function writePidFile(pidFile: NonNullable<Recipe['pidFile']>, pid: number): void {
  const file = openOwned({ ...pidFile, kind: 'file' }, O_NOFOLLOW);
  try {
    ftruncateSync(file);
    writeSync(file, `${pid}\n`);
  } finally {
    closeSync(file);
  }
}

/** Root writes into folders of the service's user here, so a link or another owner's file in that place is refused. */
function openOwned({ kind, path, owner }: Output, flags: number): number {
  if (kind === 'file' && realpathSync(dirname(path)) !== dirname(path)) throw new Error(`${path} has been moved`);
  const isMissing = kind === 'file' && !existsSync(path);
  const file = openSync(path, O_WRONLY | O_NONBLOCK | flags | (isMissing ? O_CREAT | O_EXCL : 0), 0o644);
  if (isMissing && process.geteuid?.() === 0) fchownSync(file, owner, -1);
  const stats = fstatSync(file);
  if (isMissing || (stats.uid === owner && stats.isFIFO() === (kind === 'pipe'))) return file;
  closeSync(file);
  throw new Error(`${path} has been replaced`);
}
