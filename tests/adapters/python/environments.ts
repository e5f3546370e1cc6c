import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Project } from '../project.ts';

/** The packages of conda-forge under each file of `pins/`. An empty list takes the machine's Python. mysqlclient has no wheels. */
const interpreters = {
  quick: [],
  outside: [],
  // The client library of MySQL 9 cannot log in to MariaDB.
  oldest: ['python=3.10', 'pip', 'mysqlclient=2.2.4', 'mysql-libs=8'],
  newest: ['python=3.15', 'pip'],
  probes: ['python=3.10', 'pip'],
  monitoring: ['python=3.13', 'pip'],
} as const;

export type Environment = keyof typeof interpreters;

const run = (program: string, ...words: readonly string[]) => promisify(execFile)(program, words, { timeout: 540_000 });

/** Installs an environment, unless the cache has it, and returns its interpreter. */
export async function pythonOf(environment: Environment): Promise<string> {
  const packages = interpreters[environment];
  const pins = join(import.meta.dirname, 'pins', `${environment}.txt`);
  const key = createHash('sha256').update(packages.join()).update(readFileSync(pins)).digest('hex').slice(0, 12);
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  const prefix = join(cache, 'qflow-chaos-tests', `python-${environment}-${key}`);
  const python = join(prefix, 'bin/python');
  // This file comes last, so an interrupted install starts anew.
  const installed = join(prefix, 'installed');
  if (existsSync(installed)) return python;

  rmSync(prefix, { recursive: true, force: true });
  if (packages.length === 0) await run('python3', '-m', 'venv', prefix);
  else await run('micromamba', 'create', '-yq', '-p', prefix, '--override-channels', '-c', 'conda-forge', ...packages);
  await run(python, '-m', 'pip', 'install', '--quiet', '--no-compile', '--requirement', pins);
  writeFileSync(installed, '');
  return python;
}

/** @param command a module of Python, with its arguments */
export async function project(
  folder: string,
  environment: Environment,
  command: string,
  stores: string,
  variables: Readonly<Record<string, string>> = {},
): Promise<Project> {
  return {
    folder: join(import.meta.dirname, 'projects', folder),
    command: [await pythonOf(environment), '-m', ...command.split(' ')],
    stores,
    // Each project names its plugins with -p, since they share an environment.
    variables: { PYTEST_DISABLE_PLUGIN_AUTOLOAD: '1', PYTHONDONTWRITEBYTECODE: '', ...variables },
  };
}
