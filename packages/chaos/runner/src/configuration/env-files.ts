import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { mapPrograms, type Remarks } from './compose-forms.ts';
import { decode, type Path } from './document.ts';
import { type Fields, isFields } from './fields.ts';

interface Variable {
  readonly value: string;
  /** `FILE:LINE`. */
  readonly place: string;
}

type Warn = (place: string, text: string) => void;

/**
 * Adds the variables of each `envFile` to the `env` beside it, which wins.
 * `places` has the line of each added variable, by its dotted path in the configuration.
 */
export function withEnvFiles(file: Fields, directory: string, refuse: Remarks['refuse'], warn: Warn) {
  function textOf(name: unknown, path: Path): string {
    if (typeof name !== 'string') return refuse(path, 'must be the path of a file, or a list of paths');
    try {
      return decode(readFileSync(resolve(directory, name)));
    } catch (thrown) {
      const { code } = thrown as NodeJS.ErrnoException;
      return refuse(path, `${name} cannot be read (${code}); paths start at this file`);
    }
  }

  const places = new Map<string, string>();
  const said = mapPrograms(file, (program, path) => {
    const key = ['envFile', 'env_file'].find((one) => one in program);
    const { env = {}, keepBraces = [] } = program;
    if (key === undefined || !isFields(env)) return program;
    const { [key]: files, ...others } = program;
    const all = [files].flat().flatMap((name) => [...variablesIn(textOf(name, [...path, key]), String(name), warn)]);
    const added = [...new Map(all)].filter(([name]) => !Object.hasOwn(env, name));
    for (const [name, { value, place }] of added) {
      places.set([...path, 'env', name].join('.'), place);
      if (/\$\{\w+/.test(value)) warn(place, `${name} is passed as typed, with its \${…}; set it under "env"`);
    }
    // The file was written for the program, so its unknown braces are no misspelt placeholders.
    const braced = added.flatMap(([name, { value }]) => (value.includes('{') ? name : []));
    return {
      ...others,
      env: { ...Object.fromEntries(added.map(([name, { value }]) => [name, value])), ...env },
      ...(braced.length > 0 && { keepBraces: [keepBraces, braced].flat() }),
    };
  });
  return { said, places };
}

/** `NAME=` with a value in quotes, which may span lines, or with the rest of its line. Otherwise any one line. */
const entry =
  /[ \t]*(?:export[ \t]+)?([\w.-]+)(?:[ \t]*=|:(?=\s))(?:[ \t]*(['"`])((?:\\\2|(?!\2)[\s\S])*)\2[ \t]*(?:#[^\n]*)?|([^\n]*))\n|[^\n]*\n/g;

/** As in Compose, a `#` begins a comment only after a space. The library dotenv cuts at every `#`, and tells no lines. */
function* variablesIn(text: string, file: string, warn: Warn): Generator<readonly [string, Variable]> {
  let line = 1;
  for (const [whole, name, quote, quoted = '', rest] of `${text}\n`.replace(/\r\n?/g, '\n').matchAll(entry)) {
    const place = `${file}:${line}`;
    line += whole.split('\n').length - 1;
    if (name === undefined) {
      if (!/^\s*(#|$)/.test(whole)) warn(place, 'this line is left out; write NAME=value');
      continue;
    }
    const plain = rest?.replace(/\s#.*/s, '').trim();
    // Quotes may stand around further quotes, as in "{"a": 1}".
    const [, outer = quote, value = plain ?? quoted] = /^(['"`])(.*)\1$/s.exec(plain ?? '') ?? [];
    if (outer === undefined && /^['"]/.test(value)) warn(place, `${name} keeps its quote, since none ends the value`);
    yield [name, { value: outer === '"' ? value.replaceAll('\\n', '\n').replaceAll('\\r', '\r') : value, place }];
  }
}
