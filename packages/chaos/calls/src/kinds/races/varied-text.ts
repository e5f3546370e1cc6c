import { groupsOf } from '@qflow/core';
import type { Change } from '../../instruments/state/stores.ts';

// A request is varied as text: its path, a line break, and its body. So placeholders and recorded bytes stay as they are.

const smallNumber = /(?<=[/=]|":\s*"?|\w:\s)\d{1,2}(?=["/?&,})\s]|$)/g;
const string = /"(?:[^"\\]|\\.)*"/;

export const partsOf = (text: string) =>
  [text.slice(0, text.indexOf('\n')), text.slice(text.indexOf('\n') + 1)] as const;

/** For each small number, the texts with its two neighbours. The last in the path comes first, and those in the body follow. */
export function withNeighbours(text: string): readonly (readonly string[])[] {
  const all = [...text.matchAll(smallNumber)];
  const inPath = all.filter(({ index }) => index < text.indexOf('\n'));
  return [...inPath.toReversed(), ...all.slice(inPath.length)].map(({ 0: digits, index }) =>
    [Number(digits) + 1, Number(digits) - 1].flatMap((next) =>
      next < 0 ? [] : text.slice(0, index) + next + text.slice(index + digits.length),
    ),
  );
}

/** Undefined unless each of the two words stands there exactly once. */
export function withSwapped(text: string, one: string, other: string): string | undefined {
  const parts = text.split(/(\{[\w.-]+\}|[\w.@-]+)/);
  if (one === other || [one, other].some((word) => parts.filter((part) => part === word).length !== 1))
    return undefined;
  return parts.map((part) => (part === one ? other : part === other ? one : part)).join('');
}

/** So many changed rows of a table are put in pairs, and so many of their swaps are given. Each swap costs a request. */
const MOST = { rows: 20, swaps: 6 };

/**
 * The texts in which two changed rows of one table have changed places. Two words are ids if they stand in one column of both.
 * A store lists its rows in any order, and the application may refuse a swap, as of a host with a disk. So each pair gives one, the farthest first.
 */
export function withSwappedRows(text: string, changes: readonly Change[]): readonly string[] {
  const changed = changes.flatMap(({ table, key, before }) => (before?.startsWith('{') ? { table, key, before } : []));
  return groupsOf(changed, ({ table }) => table).flatMap((ofTable) => {
    const rows = ofTable
      .toSorted((one, other) => one.key.localeCompare(other.key, 'en', { numeric: true }))
      .slice(0, MOST.rows)
      .map(({ before }) => JSON.parse(before));
    const pairs = rows.flatMap((one, at) =>
      rows
        .slice(at + 1)
        .reverse()
        .map((other) => [one, other]),
    );
    const swaps = pairs.flatMap(([one, other]) =>
      Object.keys(one)
        .flatMap((column) => withSwapped(text, String(one[column]), String(other[column])) ?? [])
        .slice(0, 1),
    );
    return swaps.slice(0, MOST.swaps);
  });
}

/** Reverses each outermost list. */
export function withReversedLists(text: string): string {
  let done = '';
  let depth = 0;
  let elements = [''];
  for (const part of text.split(new RegExp(`(${string.source}|[[\\]{},])`))) {
    if (depth === 0) {
      done += part;
      depth = Number(part === '[');
      continue;
    }
    depth += Number(part === '[' || part === '{') - Number(part === ']' || part === '}');
    if (depth === 0) [done, elements] = [done + elements.join(',') + part, ['']];
    else if (depth === 1 && part === ',') elements.unshift('');
    else elements[0] += part;
  }
  return depth === 0 ? done : text;
}
