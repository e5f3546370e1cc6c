import { dirname, resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { credentialsIn, maskOf } from '@qflow/host/secrets';
import type * as z from 'zod';
import type { Io } from '../terminal/io.ts';
import { suggestion } from '../terminal/nearest.ts';
import { allowedAt, namesAt } from './allowed.ts';
import { withCommandLines } from './command-lines.ts';
import { type Remarks, withoutComposeForms } from './compose-forms.ts';
import { type ConfigurationFile, openConfiguration, type Path } from './document.ts';
import { withEnvFiles } from './env-files.ts';
import { type Fields, isFields } from './fields.ts';
import { guardedFile } from './guarded-file.ts';
import { hostingKindOf, hostingKinds } from './hostings.ts';
import { isPreset, presetSchemaOf } from './preset.ts';
import { programSearch } from './program-search.ts';
import { type Configuration, configurationSchema } from './schema.ts';
import { withVariables } from './variables.ts';

/** Reads and checks a configuration file. @throws Misuse with the file, line and column of what is wrong */
export function readConfiguration(
  file: string,
  workingDirectory: string,
  variables: Io['environment'] = {},
  warn: (line: string) => void = () => undefined,
): Configuration {
  const opened = openConfiguration(file, workingDirectory);
  const plain = inPlainForm(opened, dirname(resolve(workingDirectory, file)), variables, warn);
  const said = plain.said as Configuration;
  const refused =
    wrongIn(configurationSchema, said, []) ??
    (typeof said.target === 'object' ? wrongIn(schemaOf(said.target), said.target, ['target']) : undefined);
  // What was read, not what was parsed: parsing fills in defaults, which stand under the variables.
  if (refused === undefined) return guardedFile(said, file, workingDirectory);
  const message = maskOf(credentialsIn(said)).ownText(refused.message);
  const place = plain.places?.get(refused.path.join('.')) ?? opened.placeOf(refused.path, refused.isKey);
  throw new Misuse(file, `${place}: ${message}`);
}

/** The file with its variables and other files filled in, and with each setting in the one form that the schema knows. */
function inPlainForm(
  { said, placeOf }: ConfigurationFile,
  directory: string,
  variables: Io['environment'],
  warn: (line: string) => void,
): { readonly said: unknown; readonly places?: ReadonlyMap<string, string> } {
  if (!isFields(said)) return { said };
  const at = (path: Path, text: string): string => `${placeOf(path)}: ${path.join('.')}: ${text}`;
  const remarks: Remarks = {
    warn: (path, text) => warn(`Warning: ${at(path, text)}`),
    refuse(path, text) {
      throw new Misuse('--config', at(path, text));
    },
  };
  const file = withoutComposeForms(said, remarks);
  const plain = withCommandLines(file, programSearch(file, directory, variables), remarks);
  const filled = withVariables({ said: plain, placeOf }, variables, warn) as Fields;
  return withEnvFiles(filled, directory, remarks.refuse, (place, text) => warn(`Warning: ${place}: ${text}`));
}

const schemaOf = (target: object): z.ZodType =>
  isPreset(target) ? presetSchemaOf(target.preset) : hostingKindOf(target).schema;

/**
 * What `use` makes of a setting that a file has; what it refuses is told with the place in the file.
 * @param file absent where the setting is not from a file
 */
export function fromFile<Value>(
  file: string | undefined,
  workingDirectory: string,
  path: Path,
  use: () => Value,
): Value {
  try {
    return use();
  } catch (thrown) {
    if (file === undefined || !(thrown instanceof Misuse)) throw thrown;
    const { said, placeOf } = openConfiguration(file, workingDirectory);
    const value = valueAt(said, path);
    // Of a list, the entry that it is about.
    const entry = Array.isArray(value) ? value.indexOf(thrown.where) : -1;
    const whole = entry < 0 ? path : [...path, entry];
    throw new Misuse(thrown.where, `${placeOf(whole)}: ${path.join('.')}: ${thrown.message}`);
  }
}

interface Wrong {
  readonly path: Path;
  /** What is wrong is the name of the setting. */
  readonly isKey: boolean;
  readonly message: string;
}

/** What is wrong in the part of the file at `within`, which has to be as a schema says; undefined when nothing is. */
export function wrongIn(schema: z.ZodType, said: unknown, within: Path): Wrong | undefined {
  const issues = schema.safeParse(said, { error: () => UNSAID }).error?.issues.flatMap(withinUnion) ?? [];
  // A name that is misspelt is missing as well: that it is there tells more.
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0];
  if (issue === undefined) return undefined;
  const own = issue.path.filter((part) => typeof part !== 'symbol');
  const path = [...within, ...own];
  if (issue.code === 'unrecognized_keys') {
    const [key = ''] = issue.keys;
    const known = namesAt(schema, own, said);
    if (path.length === 0 && hostingKinds.some((kind) => Object.hasOwn(kind.schema.shape, key))) {
      return { path: [key], isKey: true, message: `unknown setting "${key}"; it belongs under "target"` };
    }
    const home =
      homeOf(key, schema, own, said) ?? (within.length > 0 && key in configurationSchema.shape ? null : undefined);
    if (home !== undefined) {
      const where =
        home === null || home.length + within.length === 0
          ? 'at the top of the file'
          : `under "${[...within, ...home].join('.')}"`;
      return {
        path: [...path, key],
        isKey: true,
        message: `unknown setting "${[...path, key].join('.')}"; it belongs ${where}`,
      };
    }
    const near = suggestion(key, known) || (known.length === 0 ? '' : `; known are ${known.join(', ')}`);
    return { path: [...path, key], isKey: true, message: `unknown setting "${[...path, key].join('.')}"${near}` };
  }
  const stray = valueAt(said, own) === undefined ? strayOf(said, own) : undefined;
  if (stray !== undefined) {
    const message = `"${own.at(-1)}" is indented too far: it belongs under "${path.slice(0, -1).join('.')}"`;
    return { path: [...within, ...stray], isKey: true, message };
  }
  const allowed = issue.message === UNSAID ? allowedAt(schema, own, said) : null;
  const message =
    allowed === null
      ? issue.message.replace(UNSAID, 'it cannot be that')
      : `must be ${allowed}${whatIs(valueAt(said, own), path)}`;
  return { path, isKey: false, message: `${path.length > 0 ? path.join('.') : 'the configuration'}: ${message}` };
}

/** The place around or just below `path` that takes this key. */
function homeOf(key: string, schema: z.ZodType, path: Path, said: unknown): Path | undefined {
  const outer = path.map((_, length) => path.slice(0, length)).reverse();
  const inner = namesAt(schema, path, said).map((name) => [...path, name]);
  return [...outer, ...inner].find((place) => namesAt(schema, place, said).includes(key));
}

/** Where a missing key stands instead: within one of its siblings. */
function strayOf(said: unknown, missing: Path): Path | undefined {
  const [parent, key = ''] = [missing.slice(0, -1), missing.at(-1)];
  const [sibling] =
    Object.entries(Object(valueAt(said, parent))).find(([, value]) => isFields(value) && key in value) ?? [];
  return sibling === undefined ? undefined : [...parent, sibling, key];
}

/** Where one alternative has the type of the value, its issues say more than the union's. */
function withinUnion(issue: z.core.$ZodIssue): readonly z.core.$ZodIssue[] {
  if (issue.code !== 'invalid_union' || issue.message !== UNSAID) return [issue];
  const [only, ...others] = issue.errors.filter(
    (all) => !all.some(({ code, path }) => code === 'invalid_type' && path.length === 0),
  );
  if (only === undefined || others.length > 0) return [issue];
  return only.flatMap((inner) => withinUnion({ ...inner, path: [...issue.path, ...inner.path] }));
}

/** In place of what the schema's library would say, where the schema has no words of its own. */
const UNSAID = '(unsaid)';

const valueAt = (said: unknown, path: Path): unknown =>
  path.reduce((value, part) => (value as Readonly<Record<string | number, unknown>> | null | undefined)?.[part], said);

/** Where people keep what nobody else may read. */
const secretive: ReadonlySet<string | number> = new Set(['alerts', 'faults', 'probes', 'target']);

/** A value that stands in one line tells what is wrong with it. */
function whatIs(value: unknown, [first = '']: Path): string {
  if (value === undefined) return ', and is not there';
  if (secretive.has(first)) return '';
  return typeof value === 'object' && value !== null ? '' : `, and is ${JSON.stringify(value)}`;
}
