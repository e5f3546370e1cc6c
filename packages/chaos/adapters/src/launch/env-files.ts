import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'dotenv';

type Variables = Readonly<Record<string, string>>;
type Shell = Readonly<Record<string, string | undefined>>;

/** A later one wins, as with the usual loaders. */
const ENV_FILES = ['.env', '.env.local', '.env.test', '.env.test.local'];

const FOLDERS_DOWN = 2;
const NOT_OF_PROJECT = /^(\.|node_modules$|venv$)/;

/** `$NAME`, `${NAME}`, `${NAME:-default}` or `${NAME-default}`. A default may hold references of its own. */
const reference = /(?<!\\)\$(?:([A-Za-z_]\w*)|\{([\w.]+)(?::?-((?:[^{}]|\{[^{}]*\})*))?\})/g;

/** The variables that the project's own loader would add. */
export function variablesInFiles(directory: string, shell: Shell = process.env): Variables {
  return expanded(Object.assign({}, ...textsIn(directory).map((text) => parse(text))), shell);
}

/** Each way in which a loader may read the files. The application may know any of these values, so a mask needs them all. */
export function readingsOfFiles(directory: string, shell: Shell): readonly Variables[] {
  const written = textsIn(directory).flatMap((text) => [parse(text), parseKeepingHashes(text)]);
  return [...written, variablesInFiles(directory, shell)];
}

/**
 * A later folder wins. python-dotenv searches from the folder of the calling module upwards, so it may end below the folder of the
 * command, as in `src/shop`, or above it, as at the root of a monorepo.
 */
const foldersAround = (directory: string): readonly string[] => [
  ...foldersBelow(directory, FOLDERS_DOWN),
  ...foldersDownTo(directory),
];

const foldersDownTo = (folder: string): readonly string[] =>
  dirname(folder) === folder ? [folder] : [...foldersDownTo(dirname(folder)), folder];

function foldersBelow(folder: string, depth: number): readonly string[] {
  try {
    const entries = depth === 0 ? [] : readdirSync(folder, { withFileTypes: true });
    const own = entries.filter((entry) => entry.isDirectory() && !NOT_OF_PROJECT.test(entry.name));
    return own.map(({ name }) => join(folder, name)).flatMap((one) => [...foldersBelow(one, depth - 1), one]);
  } catch {
    return [];
  }
}

function textsIn(directory: string): readonly string[] {
  const paths = foldersAround(directory).flatMap((folder) => ENV_FILES.map((file) => join(folder, file)));
  return paths.filter(existsSync).flatMap((path) => {
    try {
      return readFileSync(path, 'utf8');
    } catch {
      // The project's loader cannot read it either. A folder named `.env` is a virtual environment of Python.
      return [];
    }
  });
}

/** For python-dotenv, a `#` begins a comment only after a space. No variable can hold NUL, so it stands in for the others. */
function parseKeepingHashes(text: string): Variables {
  const entries = Object.entries(parse(text.replace(/(?<=\S)#/g, '\0')));
  return Object.fromEntries(entries.map(([name, value]) => [name, value.replaceAll('\0', '#')]));
}

/** Fills in references, as python-dotenv and dotenv-expand do. The shell wins, and a reference in a circle counts as unset. */
function expanded(written: Variables, shell: Shell): Variables {
  const ofShell = new Map(Object.entries(shell));
  const ofFiles = new Map(Object.entries(written));
  const values = new Map<string, string>();
  const fill = (text: string): string =>
    text.replace(reference, (_whole, bare?: string, braced?: string, fallback = '') => {
      const name = (bare ?? braced)!;
      return (ofShell.get(name) ?? resolve(name)) || fill(fallback);
    });

  function resolve(name: string): string {
    if (!values.has(name)) {
      values.set(name, '');
      values.set(name, fill(ofFiles.get(name) ?? ''));
    }
    return values.get(name)!;
  }
  return Object.fromEntries(Object.keys(written).map((name) => [name, resolve(name)]));
}
