import type { CaseDifference } from '@qflow/core';
import { isSecretField, isSecretPair, maskedDocument, roleInPair, secrecyOf } from '@qflow/host/secrets';
import { traitsOf } from '@qflow/protocols';
import { uniq } from 'es-toolkit';
import { type Fact, STATUS, STEP } from './facts.ts';
import { spelt } from './generated.ts';
import type { Line } from './masks.ts';
import { spellingOf, withPlaceholders } from './names.ts';
import { isSent } from './roles.ts';

export interface Mismatch {
  readonly missing: readonly Line[];
  readonly extra: readonly Line[];
}

/** One line as it was expected and as it was found. At least one side has it. */
export type LinePair = readonly [expected: Line, found: Line | undefined] | readonly [expected: undefined, found: Line];

const MOST_DIFFERENCES = 8;
const MOST_FIELDS = 5;
const MOST_BRIEF_FIELDS = 2;
const LONGEST_VALUE = 60;

export const isRead = ({ fact }: Line): boolean => fact.kind === 'read';
export const storedIn = (lines: readonly Line[]): readonly Line[] => lines.filter((line) => !isRead(line));
export const lineOf = ([expected, found]: LinePair): Line => (expected === undefined ? found : expected);
export const factOf = (pair: LinePair): Fact => lineOf(pair).fact;
export const isStored = (pair: LinePair): boolean => factOf(pair).store !== undefined;
export const linesIn = ({ missing, extra }: Mismatch): readonly Line[] => [...missing, ...extra];

/** The lines of `one` that `other` lacks, counting repeats. */
function minus(one: readonly Line[], other: readonly Line[]): readonly Line[] {
  const left = new Map<string, number>();
  for (const { text } of other) left.set(text, (left.get(text) ?? 0) + 1);
  return one.filter(({ text }) => left.set(text, (left.get(text) ?? 0) - 1).get(text)! < 0);
}

/** A read that needs the id from a lost response cannot be sent, so only reads that both runs have are compared. */
export function compare(expected: readonly Line[], found: readonly Line[]): Mismatch {
  const comparable = (lines: readonly Line[], others: readonly Line[]) =>
    lines.filter((line) => !isRead(line) || others.some(({ name }) => name === line.name));
  return { missing: minus(comparable(expected, found), found), extra: minus(comparable(found, expected), expected) };
}

export const areEqual = (expected: readonly Line[], found: readonly Line[]): boolean =>
  linesIn(compare(expected, found)).length === 0;

export const pathsThatDiffer = (one: Line | undefined, other: Line | undefined): readonly string[] =>
  [...new Set([...(one?.fields.keys() ?? []), ...(other?.fields.keys() ?? [])])].filter(
    (path) => one?.fields.get(path) !== other?.fields.get(path),
  );

export const pathsIn = ([expected, found]: LinePair): readonly string[] => pathsThatDiffer(expected, found);

/** Each missing line with the extra one that stands in its place, if any does. */
export function pairsIn({ missing, extra }: Mismatch): readonly LinePair[] {
  const left = new Set(extra);
  const pairs = missing.map((line) => {
    const [nearest] = [...left]
      .filter(({ name, fact }) => name === line.name && fact.owner === line.fact.owner && fact.row === line.fact.row)
      .sort((one, other) => pathsThatDiffer(line, one).length - pathsThatDiffer(line, other).length);
    if (nearest !== undefined) left.delete(nearest);
    return [line, nearest] as const;
  });
  return [...pairs, ...[...left].map((line) => [undefined, line] as const)];
}

export const mismatchOf = (pairs: readonly LinePair[]): Mismatch => ({
  missing: pairs.flatMap(([expected]) => expected ?? []),
  extra: pairs.flatMap(([, found]) => found ?? []),
});

/** The tables that differ, or else the reads. */
export function subjectsOf(mismatch: Mismatch): string {
  const all = linesIn(mismatch);
  const lines = storedIn(all).length > 0 ? storedIn(all) : all;
  return [...new Set(lines.map(({ fact }) => fact.subject))].sort().join(', ');
}

export const namesOf = (lines: readonly Line[]): string => subjectsOf({ missing: lines, extra: [] });
export const missingIn = ({ missing, extra }: Mismatch): string => namesOf(missing.length > 0 ? missing : extra);

/** For results: only the fields that differ, and no value of a field with the name of a secret. */
export function differencesOf(mismatch: Mismatch): readonly CaseDifference[] {
  const all = linesIn(mismatch);
  // Equal fields follow from the rows, where those differ too.
  const tells = ({ fact }: Line): boolean =>
    fact.kind !== 'shared' ||
    !all.some((one) => one.fact.kind !== 'shared' && (one.fact.subject === fact.subject || !fact.store));
  const shown = (lines: readonly Line[]) => lines.filter(tells).slice(0, 10 * MOST_DIFFERENCES);
  return pairsIn({ missing: shown(mismatch.missing), extra: shown(mismatch.extra) })
    .toSorted((one, other) => Number(isRead(lineOf(one))) - Number(isRead(lineOf(other))))
    .slice(0, MOST_DIFFERENCES)
    .map((pair) => {
      const [expected, found] = pair;
      const { store, subject, owner, kind } = factOf(pair);
      const differing = pathsThatDiffer(expected, found);
      const paths = differing.includes(STATUS) ? [STATUS] : differing;
      const nouns = isSent(factOf(pair)) ? ['call', 'no such call'] : words[kind];
      const textOf = (line: Line | undefined): string =>
        line === undefined ? nouns[1] : [nouns[0], fieldsText(line, paths)].filter(Boolean).join(': ');
      const table = `${withPlaceholders(subject)} ${owner}`.trim();
      const sides = { expected: textOf(expected), found: textOf(found) };
      if (store === undefined) return { subject, ...sides };
      return { subject: `${store.service}: ${table}`, ...sides, brief: briefOf(pair, table) };
    });
}

function briefOf(pair: LinePair, table: string): NonNullable<CaseDifference['brief']> {
  const [expected, found] = pair;
  const fact = factOf(pair);
  // Both sides have to show the same fields.
  const paths = mostTellingFirst(pathsIn(pair), lineOf(pair));
  const more = paths.length > MOST_BRIEF_FIELDS ? '; …' : '';
  const shown = paths.slice(0, MOST_BRIEF_FIELDS);
  // Another row of that table may have its change.
  const unchanged = `a row of ${table} keeps its old ${uniq(shown.map((path) => spellingOf(fact, path).replace(/\[\]$/, ''))).join(', ') || 'value'}`;
  const sideOf = (line: Line | undefined): string =>
    line === undefined ? unchanged : `${table}: ${fieldsText(line, shown)}${more}`;
  if (fact.kind === 'removed') return { found: `a row of ${table} is ${found ? 'deleted too' : 'not deleted'}` };
  if (fact.kind !== 'added' || (expected && found)) return { expected: sideOf(expected), found: sideOf(found) };
  const noun = isSent(fact) ? 'call' : 'row';
  return { found: found ? `one more ${noun} of ${sideOf(found)}` : `a ${noun} of ${table} is missing` };
}

const words = {
  added: ['new row', 'no such row'],
  removed: ['deleted', 'not deleted'],
  changed: ['', 'no such change'],
  shared: ['in the written rows', 'the written rows differ'],
  read: ['', ''],
} as const;

/** The key of a cache names its value, as a column does. */
function isSecret({ store, subject }: Line['fact'], path: string, value: string): boolean {
  const isCached = store !== undefined && traitsOf(store.protocol).usuallyCaches;
  if (isCached && secrecyOf(subject) !== 'none') return true;
  return path.split('.').some((name) => (name === 'key' ? isSecretField(name, value) : secrecyOf(name) !== 'none'));
}

/** A row of a settings table names its value in another column, which an update leaves unchanged. */
function isOfSecretPair({ fields, before }: Line['fact'], path: string): boolean {
  const row = [...fields, ...(before ?? [])];
  const values = row.flatMap(([one, texts]) => (one === path ? texts : []));
  return row.some(([other, names]) => {
    const parent = other.slice(0, other.lastIndexOf('.') + 1);
    const roleOf = (one: string) => roleInPair(one.slice(parent.length).split('.')[0]!);
    if (!path.startsWith(parent) || roleOf(path) !== 'value' || roleOf(other) !== 'name') return false;
    return names.some(
      (name) => secrecyOf(name) !== 'none' && values.some((value) => isSecretPair(name, spelt(value, 'exact'))),
    );
  });
}

/** Labels and plain values tell more than masked ones. */
function mostTellingFirst(paths: readonly string[], { fields }: Line): readonly string[] {
  const rank = (path: string): number =>
    fields.get(path)?.includes('‹') ? 0 : /^(#|\*|<[^>]+>|null)$/.test(fields.get(path) ?? '') ? 2 : 1;
  return paths.toSorted((one, other) => rank(one) - rank(other));
}

function fieldsText(line: Line, paths: readonly string[]): string {
  const { fact, fields } = line;
  const texts = mostTellingFirst(paths, line)
    .slice(0, MOST_FIELDS)
    .map((path) => {
      const name = spellingOf(fact, path) || 'body';
      const value = fields.get(path);
      if (value === undefined)
        return `${name} ${{ changed: 'unchanged', shared: 'differs' }[fact.kind as string] ?? 'absent'}`;
      if (isSecret(fact, path, value) || isOfSecretPair(fact, path)) return `${name} = ***`;
      if (value.startsWith(STEP)) return spelt(`${name} ${fact.before?.get(path)} → ${fact.fields.get(path)}`, 'exact');
      const shown = maskedDocument(value);
      // A part of a secret would pass the mask of the run.
      return `${name} = ${shown.length > LONGEST_VALUE ? `${shown.slice(0, LONGEST_VALUE).replace(/[^\s,]*$/, '')}…` : shown}`;
    });
  return [...texts, ...(paths.length > MOST_FIELDS ? ['…'] : [])].join('; ');
}
