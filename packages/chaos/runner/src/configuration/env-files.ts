import { Misuse } from '@qflow/core';
import { readText } from '@qflow/host';
import { parse } from 'dotenv';
import { mapPrograms, type Remarks } from './compose-forms.ts';
import type { Path } from './document.ts';
import { type Fields, isFields } from './fields.ts';

interface Variable {
  readonly value: string;
  readonly file: string;
  /** The parser has taken a `#` inside the value for the start of a comment. */
  readonly isCut: boolean;
}

type Warn = (place: string, text: string) => void;

/**
 * Adds the variables of each `envFile` to the `env` beside it, which wins.
 * `places` has the file of each added variable, by its dotted path in the configuration.
 */
export function withEnvFiles(configuration: Fields, directory: string, refuse: Remarks['refuse'], warn: Warn) {
  function textOf(name: unknown, path: Path): string {
    if (typeof name !== 'string') return refuse(path, 'must be the path of a file, or a list of paths');
    try {
      return readText(name, directory);
    } catch (thrown) {
      if (thrown instanceof Misuse) throw thrown;
      const { code } = thrown as NodeJS.ErrnoException;
      return refuse(path, `${name} cannot be read (${code}); paths start at this file`);
    }
  }

  const places = new Map<string, string>();
  const said = mapPrograms(configuration, (program, path) => {
    const key = ['envFile', 'env_file'].find((one) => one in program);
    const { env = {}, keepBraces = [] } = program;
    if (key === undefined || !isFields(env)) return program;
    const { [key]: files, ...others } = program;
    const all = [files].flat().flatMap((name) => variablesIn(textOf(name, [...path, key]), String(name)));
    const added = [...new Map(all)].filter(([name]) => !Object.hasOwn(env, name));
    for (const [name, { value, file, isCut }] of added) {
      if (isCut)
        throw new Misuse(
          file,
          `${file}: a # would cut the value of ${name}; quote the value, or put a space before a comment`,
        );
      places.set([...path, 'env', name].join('.'), file);
      if (/\$\{\w+/.test(value)) warn(file, `${name} is passed as typed, with its \${…}; set it under "env"`);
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

/**
 * dotenv ends an unquoted value at any `#`, so it reads `A=left#right` as `left`. To notice that, a second pass puts a NUL, which no
 * variable can hold, before each `#` that follows no space. A value that then ends in NUL has been cut.
 */
function variablesIn(text: string, file: string): (readonly [string, Variable])[] {
  const marked = parse(text.replace(/(?<=\S)#/g, '\0#'));
  return Object.entries(parse(text)).map(([name, value]) => [
    name,
    { value, file, isCut: marked[name]?.endsWith('\0') === true },
  ]);
}
