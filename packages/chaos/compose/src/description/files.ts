import { existsSync } from 'node:fs';
import { basename, delimiter, dirname, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { readText } from '@qflow/host';
import { tried } from '@qflow/host/child';

// Both lists are in the order in which Compose looks for them.
const COMPOSE_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDE_FILES = ['compose', 'docker-compose'].flatMap((stem) => [
  `${stem}.override.yml`,
  `${stem}.override.yaml`,
]);

/**
 * The files that a plain `docker compose up` merges in the folder of a lone file, as absolute paths.
 * Compose is not left to search itself, since it might then choose another project than the one that the user has named.
 */
export function filesOf(named: readonly string[], envFiles: readonly string[], directory: string): readonly string[] {
  const [file, ...others] = named.map((path) => resolve(directory, path));
  if (file === undefined || others.length > 0) return named.map((path) => resolve(directory, path));
  const inFolder = (name: string): string => resolve(dirname(file), name);
  const texts = (envFiles.length > 0 ? envFiles : [inFolder('.env')]).map((path) =>
    tried(() => readText(path, directory)),
  );
  const { COMPOSE_FILE = '', COMPOSE_PATH_SEPARATOR } = { ...parseEnv(texts.join('\n')), ...process.env };
  const listed = COMPOSE_FILE.split(COMPOSE_PATH_SEPARATOR || delimiter).map(inFolder);
  if (listed.length > 1 && listed[0] === file) return listed;
  if (!COMPOSE_FILES.includes(basename(file))) return [file];
  // Beside a second project, an override file of the other stem belongs to that.
  const isFirstChoice = COMPOSE_FILES.map(inFolder).find(existsSync) === file;
  const [stem] = basename(file).split('.');
  const overrides = OVERRIDE_FILES.filter((name) => isFirstChoice || name.startsWith(`${stem}.`));
  return [file, ...overrides.map(inFolder).filter(existsSync).slice(0, 1)];
}
