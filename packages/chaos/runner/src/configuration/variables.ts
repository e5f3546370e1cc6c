import { Misuse } from '@qflow/core';
import { placeholders, wordsOf } from '@qflow/systems';
import type { Io } from '../terminal/io.ts';
import type { ConfigurationFile, Path } from './document.ts';

/** `${NAME}`, `${NAME:-default}`, and the same with a second dollar, which escapes them. */
const reference = /\$(\$?)\{([A-Za-z_]\w*)(?::-([^{}]*))?\}/g;
const commandKeys: ReadonlySet<unknown> = new Set([
  'start',
  'before',
  'upgrade',
  'command',
  'inject',
  'verify',
  'undo',
]);
/** Below these keys a variable that holds digits is still text. */
const textKeys: ReadonlySet<unknown> = new Set([
  ...['headers', 'env', 'labels', 'requiredLabels'],
  ...['name', 'version', 'out', 'directory', 'nothing'],
]);
const interpreter = /(^|\/)((ba|da|z|k|a)?sh|su|runuser|flock|node|bun|perl|ruby|php|python[\d.]*)$/;
const scriptFlag = /^(-[a-z]*[cep]|--eval|--print|--command)$/;

type Fields = Readonly<Record<string, unknown>>;

/**
 * The file's content with environment variables in place of `${NAME}`.
 * Programs may expand that syntax themselves. So a command keeps its inline scripts and the names that its `env` defines,
 * and there an unset variable is a warning, not an error.
 * @throws Misuse
 */
export function withVariables(
  { said, placeOf }: ConfigurationFile,
  variables: Io['environment'],
  warn: (line: string) => void,
): unknown {
  /** `env` is given for text that goes to a program. */
  function inText(text: string, path: Path, env?: Fields): string {
    return text.replace(reference, (whole, escaped: string, name: string, fallback: string | undefined) => {
      if (isPlaceholder(name)) return whole;
      if (escaped !== '') return whole.slice(1);
      if (env?.[name] !== undefined && !namesIn(String(env[name])).includes(name)) return whole;
      const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
      if (fallback !== undefined) return value || fallback;
      if (value !== undefined) return value;
      const problem = `${placeOf(path)}: ${path.join('.')}: the variable ${name} is not set`;
      if (env === undefined) throw new Misuse('--config', `${problem}; set it, or write \${${name}:-default}`);
      warn(`Warning: ${problem}, so the program gets ${whole} unchanged`);
      return whole;
    });
  }

  /** The line is split first, so that a value with spaces or quotes stays one argument. */
  function inCommand(command: unknown, path: Path, env: Fields): unknown {
    const words = argumentsOf(command);
    const expanded = words.map((word, at) => (isScript(words, at) ? word : inText(word, path, env)));
    return expanded.some((word, at) => word !== words[at]) ? expanded : command;
  }

  /** Programs inherit almost no variables: a script gets those that it names, and expands them itself. */
  function forScripts({ start, before, services, upgrade, inject, verify, undo, invariant, promises }: Fields): Fields {
    const others = Object.values(isFields(services) ? services : {}).map((one) => (isFields(one) ? one.start : one));
    const scripts = [start, before, ...others, upgrade, inject, verify, undo, invariant, Object(promises).invariant]
      .map(argumentsOf)
      .flatMap((words) => words.filter((_, at) => isScript(words, at)));
    const names = scripts.flatMap(namesIn).filter((name) => Object.hasOwn(variables, name));
    return Object.fromEntries(names.map((name) => [name, variables[name]]));
  }

  function inValue(value: unknown, path: Path, env: Fields): unknown {
    if (path.length > MAX_DEPTH) return value;
    const isText = path.some((key) => textKeys.has(key));
    const isService = path.length === 3 && path[0] === 'target' && path[1] === 'services';
    if ((commandKeys.has(path.at(-1)) || isService) && !isText && !isFields(value)) return inCommand(value, path, env);
    if (typeof value === 'string') {
      const text = inText(value, path, path.at(-2) === 'env' ? env : undefined);
      return text !== value && !isText && /^(true|false|-?(0|[1-9]\d*)(\.\d+)?)$/.test(text) ? JSON.parse(text) : text;
    }
    if (Array.isArray(value)) return value.map((part, at) => inValue(part, [...path, at], env));
    if (!isFields(value)) return value;
    const scope = isFields(value.env) ? { ...env, ...value.env } : env;
    const fields = Object.fromEntries(
      Object.entries(value).map(([key, part]) => [key, inValue(part, [...path, key], scope)]),
    );
    const passed = path.join('.') === 'target' || (path[0] === 'faults' && path.length === 2) ? forScripts(value) : {};
    const { env: own = {} } = fields;
    return Object.keys(passed).length > 0 && isFields(own) ? { ...fields, env: { ...passed, ...own } } : fields;
  }

  return inValue(said, [], {});
}

/** A YAML alias can make a value contain itself. */
const MAX_DEPTH = 12;

/** No words for a malformed command: the schema reports it. */
function argumentsOf(command: unknown): readonly string[] {
  if (Array.isArray(command)) return command.every((word) => typeof word !== 'object') ? command.map(String) : [];
  try {
    return typeof command === 'string' ? wordsOf(command) : [];
  } catch {
    return [];
  }
}

/** In `sh -ec SCRIPT` and `bash -o pipefail -c SCRIPT`, but not in `node server.js -c FILE`. */
function isScript(words: readonly string[], at: number): boolean {
  const program = words.slice(0, at).findLastIndex((word) => interpreter.test(word));
  const options = words.slice(program + 1, at);
  const namesProgram = options.some((word) => word === '-m' || /^(?!-).*[./]/.test(word));
  return program >= 0 && scriptFlag.test(options.at(-1) ?? '') && !namesProgram;
}

const namesIn = (text: string): readonly string[] => [...text.matchAll(reference)].map(([, , name = '']) => name);

/** `${value}` is a dollar before a placeholder. */
const isPlaceholder = (name: string): boolean =>
  ['key', 'value', 'expected', 'url', 'pid'].includes(name) || Object.hasOwn(placeholders, `{${name}}`);

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
