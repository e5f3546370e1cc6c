import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { schemaText } from '../../packages/chaos/runner/src/configuration/json-schema.ts';
import { code, page, table } from './markdown.ts';

interface Shape {
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly anyOf?: readonly Shape[];
  readonly oneOf?: readonly Shape[];
  readonly items?: Shape;
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly additionalProperties?: Shape | boolean;
}

const TOP = 'Top level';
const STEP = 'target.slow';
const typeWords: Readonly<Record<string, string>> = { string: 'text', array: 'list', object: 'map' };
const meanings: Record<string, Record<string, string>> = parse(
  readFileSync(new URL('keys.yaml', import.meta.url), 'utf8'),
);

const formsOf = (shape: Shape): readonly Shape[] => (shape.anyOf ?? shape.oneOf)?.flatMap(formsOf) ?? [shape];

function keysOf(shape: Shape, path: readonly string[]): { section: string; key: string; shape: Shape }[] {
  return formsOf(shape).flatMap(({ items, properties = {}, additionalProperties: named }) => [
    ...(items ? keysOf(items, path) : []),
    ...(typeof named === 'object' ? keysOf(named, [...path, 'NAME']) : []),
    ...Object.entries(properties).flatMap(([key, inner]) => [
      { section: path.join('.') || TOP, key, shape: inner },
      ...keysOf(inner, [...path, key]),
    ]),
  ]);
}

const keys = keysOf(JSON.parse(schemaText()), []);

export const undescribedKeys = (): string[] =>
  keys.filter(({ section, key }) => !meanings[section]?.[key]).map(({ section, key }) => `${section}: ${key}`);

function valuesOf(shape: Shape): readonly string[] {
  const fixed = shape.const === undefined ? shape.enum : [shape.const];
  return fixed?.map((value) => code(String(value))) ?? [shape.type ?? []].flat().map((type) => typeWords[type] ?? type);
}

function rowsOf(section: string, key: string, meaning: string): string[][] {
  const shapes = keys.filter((one) => one.section === section && one.key === key).map(({ shape }) => shape);
  if (shapes.length === 0) return [];
  const usual = shapes.map((shape) => shape.default).find((value) => !['undefined', 'object'].includes(typeof value));
  const values = [...new Set(shapes.flatMap(formsOf).flatMap(valuesOf))].join(', ');
  return [[code(key), values, usual === undefined ? meaning : `${meaning} Default ${code(String(usual))}.`]];
}

/** A key that an earlier section describes alike is only named, with a link to that section. */
function sections(): readonly string[] {
  const all = Object.entries(meanings).map(([name, described]) => ({
    name,
    rows: Object.entries(described).flatMap(([key, meaning]) => rowsOf(name, key, meaning)),
  }));
  const homeOf = (row: readonly string[]): string =>
    all.find(({ rows }) => rows.some((other) => other.join() === row.join()))!.name;

  // The steps of all operations have the keys of `slow`, where they are printed once.
  const printed = all.filter(({ name }) => name === STEP || !isDeepStrictEqual(meanings[name], meanings[STEP]));
  return printed.flatMap(({ name, rows }) => [
    `## ${name}`,
    ...[...new Set(rows.map(homeOf))].map((home) => {
      const ofHome = rows.filter((row) => homeOf(row) === home);
      if (home === name) return table(['key', 'values', 'meaning'], ofHome);
      const anchor = home.toLowerCase().replaceAll('.', '').replaceAll(' ', '-');
      return `As under [${home}](#${anchor}): ${ofHome.map(([key]) => key).join(', ')}.`;
    }),
  ]);
}

export const chaosYamlPage = (): string =>
  page(
    '# The keys of `chaos.yaml`',
    'This page is printed from the schema, which editors find as `dist/chaos.schema.json` in the package. A time is text such as `500ms`, `10s` or `5m`. A request is `METHOD /path BODY`. A command is a line or a list of words, and no shell reads it. Values may hold [variables](../safety.md#variables).',
    ...sections(),
  );
