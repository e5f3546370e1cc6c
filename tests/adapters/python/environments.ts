import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '../../support/cached.ts';
import type { Project } from '../project.ts';

/** The packages of conda-forge under each file of `pins/`. An empty list takes the machine's Python. mysqlclient has no wheels. */
const interpreters = {
  quick: [],
  outside: [],
  // ddtrace has no build for Python 3.15 yet.
  'set-ups': ['python=3.14', 'pip'],
  // The client library of MySQL 9 cannot log in to MariaDB.
  oldest: ['python=3.10', 'pip', 'mysqlclient=2.2.4', 'mysql-libs=8'],
  newest: ['python=3.15', 'pip'],
  entries: ['python=3.15', 'pip'],
  probes: ['python=3.10', 'pip'],
  monitoring: ['python=3.13', 'pip'],
} as const;

export type Environment = keyof typeof interpreters;

const run = (program: string, ...words: readonly string[]) => promisify(execFile)(program, words, { timeout: 540_000 });

/** Installs an environment, unless the cache has it, and returns its interpreter. */
export async function pythonOf(environment: Environment): Promise<string> {
  const packages = interpreters[environment];
  const pins = join(import.meta.dirname, 'pins', `${environment}.txt`);
  const conda = ['create', '-yq', '--override-channels', '-c', 'conda-forge', ...packages];
  const folder = await cached(`python-${environment}`, packages.join() + readFileSync(pins), async (empty) => {
    const prefix = join(empty, 'env');
    if (packages.length === 0) await run('python3', '-m', 'venv', prefix);
    else await run('micromamba', ...conda, '-p', prefix);
    await run(join(prefix, 'bin/python'), '-m', 'pip', 'install', '--quiet', '--no-compile', '--requirement', pins);
  });
  return join(folder, 'env/bin/python');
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
