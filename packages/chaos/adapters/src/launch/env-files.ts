import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'dotenv';
import { expand } from 'dotenv-expand';
import { quietly } from '../quietly.ts';

type Variables = Readonly<Record<string, string>>;
type Shell = Readonly<Record<string, string | undefined>>;

/** A later one wins, as with the usual loaders. */
const ENV_FILES = ['.env', '.env.local', '.env.test', '.env.test.local'];

const FOLDERS_DOWN = 2;
const NOT_OF_PROJECT = /^(\.|node_modules$|venv$)/;

/** An escaped `$`, or one that begins no reference. */
const PLAIN_DOLLAR = /\\\$|\$(?![A-Za-z_{])/g;
/** dotenv-expand would take `$constructor` from the prototype, and then never end. */
const INHERITED = Object.fromEntries(Object.getOwnPropertyNames(Object.prototype).map((name) => [name, '']));
/** Each round after the first follows one more reference to a later line. */
const ROUNDS = 4;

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
  const entries = depth === 0 ? [] : (quietly(() => readdirSync(folder, { withFileTypes: true })) ?? []);
  const own = entries.filter((entry) => entry.isDirectory() && !NOT_OF_PROJECT.test(entry.name));
  return own.map(({ name }) => join(folder, name)).flatMap((one) => [...foldersBelow(one, depth - 1), one]);
}

/** The project's loader skips an unreadable file too. A folder named `.env` is a virtual environment of Python. */
function textsIn(directory: string): readonly string[] {
  const paths = foldersAround(directory).flatMap((folder) => ENV_FILES.map((file) => join(folder, file)));
  return paths.filter(existsSync).flatMap((path) => quietly(() => readFileSync(path, 'utf8')) ?? []);
}

/** For python-dotenv, a `#` begins a comment only after a space. No variable can hold NUL, so it stands in for the others. */
function parseKeepingHashes(text: string): Variables {
  return mapValues(parse(text.replace(/(?<=\S)#/g, '\0')), (value) => value.replaceAll('\0', '#'));
}

/**
 * Fills in references, where the shell wins. dotenv-expand also expands the values that it has filled in, and never ends for
 * `A=x$A` or a password with `$&`. So it gets one value at a time, and NUL stands in for each `$` that is only text.
 */
function expanded(written: Variables, shell: Shell): Variables {
  const ofShell = mapValues(shell, (value) => value.replaceAll('$', '\0'));
  const values: Record<string, string> = {};
  for (let round = 0; round < ROUNDS; round++) {
    for (const [name, text] of Object.entries(written)) {
      const processEnv = { ...INHERITED, ...values, [name]: '', ...ofShell };
      const { parsed } = expand({ parsed: { '=': text.replace(PLAIN_DOLLAR, '\0') }, processEnv });
      values[name] = parsed!['=']!.replaceAll('$', '\0');
    }
  }
  return mapValues(values, (value) => value.replaceAll('\0', '$'));
}

const mapValues = (variables: Shell, change: (value: string) => string): Variables =>
  Object.fromEntries(
    Object.entries(variables).flatMap(([name, value]) => (value === undefined ? [] : [[name, change(value)]])),
  );
