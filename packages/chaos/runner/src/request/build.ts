import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { version } from '../terminal/version.ts';

/** Which program this is: its version, and a digest over all code of its own that decides what a simulated run does. */
export interface Program {
  readonly version: string;
  readonly build: string;
}

/** Packages whose code a simulated run goes through. */
const packages = [
  'ports',
  'simulation',
  'sandbox',
  'engine',
  'checkers',
  'core',
  'plugin',
  'host',
  'environments',
  'targets',
  'suites',
] as const;

export function thisProgram(): Program {
  return { version: version(), build: digestOf(folders()) };
}

/** Where the code lies; nothing where the sources run as they are, which only tests do. */
function folders(): readonly string[] {
  if (import.meta.url.endsWith('.ts')) return [];
  // Published, all packages are one, in parts that they share.
  const parts = fileURLToPath(new URL('../../dist/parts', import.meta.url));
  if (existsSync(parts)) return [dirname(parts)];
  const { resolve } = createRequire(import.meta.url);
  return packages.map((name) => dirname(resolve(`@qflow/${name}`)));
}

/** Over names and contents of all modules; in hex, short enough to be read out. */
function digestOf(roots: readonly string[]): string {
  const hash = createHash('sha256');
  for (const root of roots) {
    for (const file of modulesIn(root)) {
      hash.update(`${relative(dirname(dirname(root)), file)}\0`).update(readFileSync(file));
    }
  }
  return roots.length === 0 ? 'not built' : hash.digest('hex').slice(0, 16);
}

function modulesIn(folder: string): readonly string[] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name));
  return files.filter((path) => path.endsWith('.js') && statSync(path).isFile()).sort();
}
