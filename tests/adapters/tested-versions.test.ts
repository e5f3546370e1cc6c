import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestedLibrary, testedLibraries } from '@qflow/adapters';
import { expect, test } from 'vitest';
import { root } from '../workspaces.ts';

type Language = TestedLibrary['language'];

const textOf = (path: string): string => readFileSync(join(root, path), 'utf8');

const textsIn = (folder: string, ending: string): readonly string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith(ending))
    .map((file) => textOf(join(folder, file)));

const foundIn = (texts: readonly string[], pattern: RegExp): readonly string[] =>
  texts.flatMap((text) => text.match(pattern) ?? []);

/** Each as `name@version`. */
const pins: Readonly<Record<Language, readonly string[]>> = {
  'Node.js': foundIn(
    ['tests/adapters/node/packages.ts', 'tests/compose/own-tests/testcontainers/packages.txt'].map(textOf),
    /[@\w/.-]+@\d[\d.]*/g,
  ),
  Python: foundIn(
    [...textsIn('tests/adapters/python/pins', '.txt'), textOf('tests/adapters/python/environments.ts')],
    /[\w.-]+==?\d[\d.]*/g,
  ).map((pin) => pin.replace(/=+/, '@')),
};

const hookedIn = (language: Language): readonly string[] =>
  testedLibraries.flatMap((library) => (library.language === language ? library.hooked : []));

test('each declared version is pinned in the tests of the adapters', () => {
  const unpinned = testedLibraries.flatMap(({ language, name, versions }) =>
    versions
      .map((version) => `${name}@${version}`)
      .filter((declared) => !pins[language].some((pin) => `${pin}.`.startsWith(`${declared}.`))),
  );

  expect(unpinned).toEqual([]);
});

test('each hook of Python has a row in tested.ts', () => {
  const sources = textsIn('packages/chaos/adapters/python', '.py');
  const modules = foundIn(
    sources,
    /(?<=^ +"_?)[A-Za-z]\w*(?=[\w.]*": \(?\s*"[\w.]+:\w)|(?<=fitting\("_?)[A-Za-z]\w*/gm,
  );

  expect(modules).toContain('django');
  expect(modules.filter((module) => !hookedIn('Python').includes(module))).toEqual([]);
});

test('each hook of Node.js has a row in tested.ts', () => {
  const sources = textsIn('packages/chaos/adapters/src/node', '.ts').filter((text) =>
    /\bon(Load|Import|Source)\(/.test(text),
  );
  // Each pattern for the path of a file begins with the name of its package.
  const paths = foundIn(sources, /(?<=\/\^|node_modules\\\/)\(?[@a-z][\w@|().-]*\\\/[\w-]*/g);
  const isDeclared = (path: string) => hookedIn('Node.js').some((name) => path.replace('\\', '').includes(name));

  expect(paths).toContain('koa\\/lib');
  expect(paths.filter((path) => !isDeclared(path))).toEqual([]);
});
