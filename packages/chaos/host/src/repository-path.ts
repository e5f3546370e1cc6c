import { existsSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

/** A file as a pull request names it: from the root of the repository around the working directory. A file outside stays absolute. */
export function pathInRepository(file: string, workingDirectory: string): string {
  const parts = relative(repositoryAround(workingDirectory) ?? workingDirectory, file).split(sep);
  return parts[0] === '..' ? file : parts.join('/');
}

function repositoryAround(directory: string): string | undefined {
  if (existsSync(join(directory, '.git'))) return directory;
  return dirname(directory) === directory ? undefined : repositoryAround(dirname(directory));
}
