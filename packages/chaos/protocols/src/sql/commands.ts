import { withoutIds } from '../wire/shape.ts';
import { type Change, nameAt, skipModifiers } from './names.ts';
import type { Dialect } from './tokens.ts';

/** Any statement that is no query may write: DDL, CALL, DO, NOTIFY, LOAD DATA. */
export function changesOfCommand(words: readonly string[], dialect: Dialect): readonly Change[] {
  const verb = words[0]!.slice(0, 20);
  if (verb === 'notify') return [{ verb, table: withoutIds(nameAt(words, 1)) }];
  const object = words.slice(0, 10).findIndex((word) => /^(truncate|table|view|index|trigger|policy)$/.test(word));
  const before = /^(index|trigger|policy)$/.test(words[object] ?? '') ? words.indexOf('on') : object;
  if (before < 0) return [{ verb, table: '' }];

  const places = [skipModifiers(words, before + 1, dialect)];
  const takesList = verb === 'truncate' || verb === 'drop';
  // The loop also visits the places that it adds.
  for (const at of takesList ? places : []) {
    const end = words[at + 1] === '*' ? at + 2 : at + 1;
    if (words[end] === ',') places.push(skipModifiers(words, end + 1, dialect));
  }
  return places.map((at) => ({ verb, table: nameAt(words, at) }));
}
