import { getOrInsert } from '../get-or-insert.ts';
import { type GeneratedNames, spelt, withTokens } from './generated.ts';

/** The leaves of a document by path. The elements of a list share one path. */
export type Fields = ReadonlyMap<string, readonly string[]>;

/** The name of a key or value that the tool has made: a label such as `A` for one of this run, `earlier`, or `other`. */
export type NameOf = (word: string) => string;

const toolWord = /qc[0-9a-f]{12}(v\d)?/gi;
const DEEPEST = 32;
/** Mongoose counts the saves that touch a list, also those that change nothing. So sound interleavings differ in it. */
const VERSION_KEY = '__v';

/** The names that one run gives to its words, ids and times. */
export interface Names extends GeneratedNames {
  readonly nameOf: NameOf;
  /** Every run starts from one checkpoint, so the key of an old row names it. */
  readonly isRewound?: boolean;
}

export const withLabels = (text: string, nameOf: NameOf): string =>
  text.replace(toolWord, (word) => `‹${nameOf(word.toLowerCase())}›`);

const normalised = (text: string, names: Names): string => withTokens(withLabels(text, names.nameOf), names);

/** The labels of this run in a normalised text. */
export const labelsIn = (text: string): readonly string[] => text.match(/‹(?!earlier›|other›)[^›]*›/g) ?? [];

/** Whether a text has keys or values of earlier runs, and none of this one. */
export function isEarlier(text: string, nameOf: NameOf): boolean {
  const names = (text.match(toolWord) ?? []).map((word) => nameOf(word.toLowerCase()));
  return names.includes('earlier') && names.every((name) => name === 'earlier' || name === 'other');
}

/** The key of a field may be data. */
const withoutNumber = (name: string): string => name.replace(/^\d+$|\d{3,}/g, '#');

/** The columns of a row whose paths have lost digits, such as `time_200m`, by those paths. */
export function spellingsIn(row: string): ReadonlyMap<string, string> | undefined {
  const columns = /\d{3}\w*":/.test(row) ? Object.keys(parsed(row) as object) : [];
  const numbered = columns.filter((name) => /^\D/.test(name) && withoutNumber(name) !== name);
  const alike = (name: string): string =>
    numbered.filter((one) => withoutNumber(one) === withoutNumber(name)).join('/');
  return numbered.length === 0 ? undefined : new Map(numbered.map((name) => [withoutNumber(name), alike(name)]));
}

/** Flattens a document, also the JSON inside its strings. Times, UUIDs and the tool's words get their names. */
export function fieldsOf(document: unknown, names: Names): Fields {
  const { nameOf } = names;
  const fields = new Map<string, string[]>();
  function visit(given: unknown, path: string, depth: number): void {
    const value = typeof given === 'string' ? parsed(given) : given;
    if (typeof value !== 'object' || value === null || depth === DEEPEST) {
      getOrInsert(fields, path, () => []).push(normalised(String(value), names));
    } else if (Array.isArray(value)) {
      for (const element of value)
        if (!isEarlier(JSON.stringify(element), nameOf)) visit(element, `${path}[]`, depth + 1);
    } else {
      for (const [name, inner] of Object.entries(value).filter(
        ([one]) => one !== VERSION_KEY && !isEarlier(one, nameOf),
      )) {
        const step = withoutNumber(spelt(normalised(name, names), 'erased'));
        visit(inner, path === '' ? step : `${path}.${step}`, depth + 1);
      }
    }
  }
  visit(document, '', 0);
  for (const values of fields.values()) values.sort();
  return fields;
}

function parsed(text: string): unknown {
  try {
    return /^[[{]/.test(text) ? JSON.parse(text) : text;
  } catch {
    return text;
  }
}
