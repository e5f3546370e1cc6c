import { Misuse } from '@qflow/core';
import { placeholders, wordsOf } from '@qflow/systems';
import type { Io } from '../terminal/io.ts';
import type { ConfigurationFile, Path } from './document.ts';
import { areCommandsAt, type Fields, isCommandAt, isFields, MAX_DEPTH } from './fields.ts';

/** `${NAME}`, `${NAME:-default}`, and the same with a second dollar, which escapes them. */
const reference = /\$(\$?)\{([A-Za-z_]\w*)(?::-([^{}]*))?\}/g;
/** Forms that only a shell or Compose expands: `$NAME`, `${NAME-text}`, `${NAME:?text}` and their like. */
const otherForm = /(?<![^\s=:/@,"'])\$([A-Z][A-Z0-9_]+)\b|(?<!\$)\$\{([A-Za-z_]\w*)(?:[-?+=]|:[?+=])/g;
/** Keys of the target with requests and responses. Their text may hold a template of the server's, so an unset variable only warns. */
const requestKeys: ReadonlySet<unknown> = new Set([
  'read',
  'write',
  'cas',
  'ready',
  'leader',
  'login',
  'nothing',
  'mismatch',
]);
/** Below these keys a variable that holds digits is still text. */
const textKeys: ReadonlySet<unknown> = new Set([
  ...['headers', 'env', 'labels', 'requiredLabels'],
  ...['name', 'version', 'out', 'directory', 'nothing'],
]);
const interpreter = /(^|\/)((ba|da|z|k|a)?sh|su|runuser|flock|node|bun|perl|ruby|php|python[\d.]*)$/;
const scriptFlag = /^(-[a-z]*[cep]|--eval|--print|--command)$/;

/**
 * The file's content with environment variables in place of `${NAME}`.
 * Programs may expand that syntax themselves. So a command keeps its inline scripts and the names that its `env` defines,
 * and there an unset variable is a warning, not an error. So it is in requests, whose bodies may hold templates.
 * @throws Misuse
 */
export function withVariables(
  { said, placeOf }: Pick<ConfigurationFile, 'said' | 'placeOf'>,
  variables: Io['environment'],
  warn: (line: string) => void,
): unknown {
  /** `env` is given for text that goes to a program. */
  function inText(text: string, path: Path, env?: Fields): string {
    const place = (): string => `${placeOf(path)}: ${path.join('.')}`;
    for (const [, bare, braced] of text.matchAll(otherForm)) {
      const name = bare ?? braced!;
      const remedy =
        env?.[name] === undefined || path.at(-1) === name ? `\${${name}} or \${${name}:-default}` : 'its value';
      warn(`Warning: ${place()}: the variable ${name} is passed as typed in this form; write ${remedy}`);
    }
    return text.replace(reference, (whole, escaped: string, name: string, fallback: string | undefined) => {
      if (isPlaceholder(name)) return whole;
      if (escaped !== '') return whole.slice(1);
      if (env?.[name] !== undefined && !namesIn(String(env[name])).includes(name)) {
        warn(
          `Warning: ${place()}: \${${name}} is passed as typed, since "env" sets ${name}; write its value, or $\${${name}} if the program expands it`,
        );
        return whole;
      }
      const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
      if (fallback !== undefined) return value || fallback;
      if (value !== undefined) return value;
      const problem = `${place()}: the variable ${name} is not set`;
      const isLiteral = env !== undefined || (path[0] === 'target' && requestKeys.has(path[1]));
      if (!isLiteral) throw new Misuse('--config', `${problem}; set it, or write \${${name}:-default}`);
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
  function forScripts({
    start,
    run,
    before = run,
    services,
    upgrade,
    inject,
    verify,
    undo,
    invariant,
    promises,
  }: Fields): Fields {
    const others = Object.values(isFields(services) ? services : {}).map((one) => (isFields(one) ? one.start : one));
    const scripts = [
      start,
      ...(isSeveral(before) ? before : [before]),
      ...others,
      upgrade,
      inject,
      verify,
      undo,
      invariant,
      Object(promises).invariant,
    ]
      .map(argumentsOf)
      .flatMap((words) => words.filter((_, at) => isScript(words, at)));
    const names = scripts.flatMap(namesIn).filter((name) => Object.hasOwn(variables, name));
    return Object.fromEntries(names.map((name) => [name, variables[name]]));
  }

  function inValue(value: unknown, path: Path, env: Fields): unknown {
    if (path.length > MAX_DEPTH) return value;
    const isText = path.some((key) => textKeys.has(key));
    const isCommand = isCommandAt(path) ? !isSeveral(value) : areCommandsAt(path.slice(0, -1)) && Array.isArray(value);
    if (isCommand && !isText && !isFields(value)) return inCommand(value, path, env);
    if (typeof value === 'string') {
      const text = inText(value, path, path.at(-2) === 'env' ? env : undefined);
      return text !== value && !isText && /^(true|false|-?(0|[1-9]\d*)(\.\d+)?)$/.test(text) ? JSON.parse(text) : text;
    }
    if (Array.isArray(value)) return value.map((part, at) => inValue(part, [...path, at], env));
    if (!isFields(value)) return value;
    // The command of the traffic does not get the server's variables.
    const outer = path.join('.') === 'target.traffic' ? {} : env;
    const scope = isFields(value.env) ? { ...outer, ...value.env } : outer;
    const fields = Object.fromEntries(
      Object.entries(value).map(([key, part]) => [key, inValue(part, [...path, key], scope)]),
    );
    const passed =
      ['target', 'target.traffic', 'target.tests'].includes(path.join('.')) ||
      (path[0] === 'faults' && path.length === 2)
        ? forScripts(value)
        : {};
    const { env: own = {} } = fields;
    return Object.keys(passed).length > 0 && isFields(own) ? { ...fields, env: { ...passed, ...own } } : fields;
  }

  return inValue(said, [], {});
}

/** For a text that is needed before `withVariables`, which reports its mistakes. */
export const expandedQuietly = (text: string, variables: Io['environment']): string =>
  text.replace(reference, (whole, escaped: string, name: string, fallback = '') =>
    escaped === '' ? variables[name] || fallback : whole.slice(1),
  );

const isSeveral = (command: unknown): command is readonly unknown[] =>
  Array.isArray(command) && Array.isArray(command[0]);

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
