// The bed reaches no registry, so these images hold the servers of this machine.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { findProgram } from '@qflow/host';
import { onTestFinished } from 'vitest';
import type { Project } from '../adapters/project.ts';
import { root } from '../workspaces.ts';

const POSTGRES = '/usr/lib/postgresql/15';
const installed = (name: string): string => realpathSync(findProgram(name, `${process.env.PATH}:/usr/sbin`)!);

interface Recipe {
  readonly programs: readonly string[];
  readonly data?: readonly string[];
  readonly lines?: readonly string[];
}

const recipes = {
  postgres: (): Recipe => ({
    programs: ['postgres', 'initdb', 'pg_ctl', 'pg_isready', 'pg_dump', 'pg_dumpall', 'psql'].map(
      (one) => `${POSTGRES}/bin/${one}`,
    ),
    data: [`${POSTGRES}/lib`, '/usr/share/postgresql', '/usr/share/zoneinfo/UTC'],
    lines: [
      'COPY postgres-entrypoint /bin/',
      // The name is all that the tool knows of pgvector. The installed server has no such extension.
      `RUN cd /usr/share/postgresql/15/extension && echo "default_version = '1'" >vector.control && touch vector--1.sql`,
      'RUN echo postgres:x:70:70::/data:/bin/sh >>/etc/passwd',
      'USER postgres',
      'ENV PGDATA=/data/postgres PGHOST=/tmp',
      'ENTRYPOINT ["postgres-entrypoint"]',
    ],
  }),
  mysql: (): Recipe => ({
    programs: ['mariadbd', 'mariadb-tzinfo-to-sql', 'my_print_defaults', 'resolveip'].map(installed),
    data: [
      installed('mariadb-install-db'),
      '/usr/share/mysql',
      '/usr/share/mariadb',
      '/usr/lib/mysql',
      '/usr/share/zoneinfo/Europe',
    ].filter(existsSync),
  }),
  redis: (): Recipe => ({
    programs: [findProgram('redis-server', process.env.PATH)!],
    lines: ['CMD ["redis-server", "--protected-mode", "no"]'],
  }),
  mongodb: (): Recipe => ({ programs: [installed('mongod')] }),
  /** Answers as the reaper of Testcontainers does, and removes nothing. */
  ryuk: (): Recipe => ({
    programs: [],
    lines: [`CMD echo ' Started!'; exec nc -ll -p 8080 -e sh -c 'while read -r line; do echo ACK; done'`],
  }),
};

const docker = (...words: readonly string[]): string =>
  execFileSync('docker', words, { encoding: 'utf8', stdio: 'pipe' }).trim();

/** Gives the image of a server this name, until the test ends. */
export function provideImage(server: keyof typeof recipes, name: string): void {
  const built = `localhost/bed/store-${server}:1`;
  if (docker('images', '--quiet', built) === '') build(recipes[server](), built);
  docker('tag', built, name);
  onTestFinished(() => void docker('rmi', '--force', name));
}

function build({ programs, data = [], lines = [] }: Recipe, name: string): void {
  const folder = mkdtempSync(join(tmpdir(), 'image-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const linked = programs.flatMap((one) => execFileSync('ldd', [one], { encoding: 'utf8' }).match(/\/\S+(?= \()/g)!);
  const files = [...programs, ...new Set(linked.map((path) => join(path))), ...data, '/etc/protocols'];
  execFileSync('tar', ['-chf', join(folder, 'files.tar'), '--exclude=bitcode', ...files], { stdio: 'pipe' });
  cpSync(join(import.meta.dirname, 'own-tests/postgres-entrypoint'), join(folder, 'postgres-entrypoint'));
  const path = [...new Set([...programs.map(dirname), '/usr/bin', '/bin'])].join(':');
  const start = ['FROM localhost/bed/tools:1', 'ADD files.tar /', `ENV PATH=${path}`];
  writeFileSync(join(folder, 'Dockerfile'), [...start, ...lines].join('\n'));
  docker('build', '--quiet', '--tag', name, folder);
}

export const containers = (): readonly string[] =>
  docker('ps', '--all', '--format={{.Image}} {{.State}}').split('\n').filter(Boolean);

export const volumes = (): readonly string[] => docker('volume', 'ls', '--quiet').split('\n').filter(Boolean);

/** Starts a command on a machine without PostgreSQL. */
export const withoutPostgres = [
  'unshare',
  '--mount',
  'sh',
  '-c',
  `mount -t tmpfs none ${dirname(POSTGRES)} && exec "$@"`,
  'sh',
];

/** Starts a command as a user who may use Docker, and who owns the folder around the project. */
export const asOrdinaryUser = [
  'sh',
  '-c',
  `cp "$(command -v docker)" .. && chown -R 4321:4321 .. && export HOME=$PWD/.. PATH=$PWD/..:$PATH &&
  exec setpriv --reuid=4321 --regid=4321 --groups="$(stat -c %g /run/docker.sock)" \\
    --inh-caps=+dac_read_search --ambient-caps=+dac_read_search "$@"`,
  'sh',
];

export const cardsOn = (store: string, variables: Project['variables'] = {}): Project => ({
  folder: join(import.meta.dirname, 'own-tests/stores'),
  command: ['node', '--test'],
  stores: store,
  modules: join(root, 'node_modules'),
  variables: { STORE: store, ...variables },
});
