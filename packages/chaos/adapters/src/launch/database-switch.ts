import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { quietly } from '../quietly.ts';

/** A variable by which a project seems to choose the database of its tests. It has no value, since that may be a secret. */
export interface DatabaseSwitch {
  readonly variable: string;
  /** `engine`: a word such as "postgres". */
  readonly takes: 'url' | 'engine';
  /** Relative to the project. */
  readonly file: string;
  readonly line: number;
}

const MOST_DEPTH = 4;
const MOST_FILES = 2_000;
const MOST_BYTES = 200_000;
/** The lines between a variable and the embedded database that it replaces. */
const NEAR_LINES = 4;

const SKIPPED_FOLDER = /^(\.|node_modules$|site-packages$|v?env$|dist$|build$|docs?$|migrations$|__pycache__$)/;
const READ_FILE = /^\.env|\.(env|py|[cm]?[jt]s|ini|toml|cfg)$|^package\.json$/;
const OF_SETTINGS = /env|setting|conf|setup|test|database|\bdb\b|knexfile|data-?source|package\.json|pyproject|tox/i;
const EMBEDDED = /sqlite|pglite/i;
const OF_DATABASE = /(^|_)(DB|DATABASE|SQL|SQLALCHEMY|SQLITE|PGLITE|POSTGRES(QL)?|PG|MYSQL)(_|$)/;
const TAKES_URL = /(URL|URI|DSN|CONNECTION_STRING)(_TEST(ING)?)?$/;
const TAKES_ENGINE = /(ENGINE|DIALECT|DRIVER|CLIENT|TYPE|BACKEND|PROVIDER|VENDOR|CONNECTION|(^|_)(DB|DATABASE))$/;
/** `process.env.NAME`, `os.environ["NAME"]`, `getenv("NAME")`, `env.str("NAME")` or `config("NAME")`. */
const READS = /(?:\benv\.|(?:env|environ|config)(?:\.\w+)?[[(]\s*['"])([A-Z][A-Z\d_]+)/g;
const ASSIGNS = /\b([A-Z][A-Z\d_]+)=/g;

/** Guesses from the project's settings. A switch for tests comes first, and then the one nearest to the root. */
export function findDatabaseSwitch(directory: string): DatabaseSwitch | undefined {
  const all = settingsIn(directory).flatMap((file) => switchesIn(file, textOf(join(directory, file))));
  return all.find(({ variable }) => variable.includes('TEST')) ?? all[0];
}

function switchesIn(file: string, text: string): readonly DatabaseSwitch[] {
  const lines = text.split('\n');
  const pattern = /\.(py|[cm]?[jt]s)$/.test(basename(file)) ? READS : ASSIGNS;
  return lines.flatMap((line, at) =>
    [...line.matchAll(pattern)].flatMap(([, variable = '']): DatabaseSwitch | [] => {
      const takes = TAKES_URL.test(variable) ? 'url' : TAKES_ENGINE.test(variable) ? 'engine' : undefined;
      // The run has set DATABASE_URL already, without effect.
      if (takes === undefined || !OF_DATABASE.test(variable) || variable === 'DATABASE_URL') return [];
      const near = pattern === READS ? lines.slice(Math.max(0, at - NEAR_LINES), at + NEAR_LINES + 1) : [line];
      const isSwitch = near.some((one) => EMBEDDED.test(one)) || (takes === 'url' && variable.includes('TEST'));
      return isSwitch ? { variable, takes, file, line: at + 1 } : [];
    }),
  );
}

function settingsIn(directory: string): readonly string[] {
  const files: string[] = [];
  let folders = [''];
  for (let depth = 0; depth <= MOST_DEPTH && files.length < MOST_FILES; depth++) {
    const entries = folders.flatMap((folder) =>
      entriesIn(join(directory, folder)).map((entry) => ({ entry, path: join(folder, entry.name) })),
    );
    for (const { entry, path } of entries) {
      if (entry.isFile() && READ_FILE.test(entry.name) && OF_SETTINGS.test(path)) files.push(path);
    }
    folders = entries.flatMap(({ entry, path }) =>
      entry.isDirectory() && !SKIPPED_FOLDER.test(entry.name) ? path : [],
    );
  }
  return files.slice(0, MOST_FILES);
}

const entriesIn = (folder: string) => quietly(() => readdirSync(folder, { withFileTypes: true })) ?? [];

const textOf = (path: string): string =>
  quietly(() => (statSync(path).size > MOST_BYTES ? '' : readFileSync(path, 'utf8'))) ?? '';
