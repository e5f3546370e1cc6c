import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';

/** The file that `execvp` would run with this `PATH` and working directory, or undefined. */
export function findProgram(name: string, path = '/usr/bin:/bin', directory = '.'): string | undefined {
  const folders = name.includes('/') ? ['.'] : path.split(delimiter);
  return folders.map((folder) => resolve(directory, folder, name)).find(isExecutable);
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
