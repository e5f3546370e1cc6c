import { utf8 } from '../wire/shape.ts';
import type { Token } from './tokens.ts';

const MAX_DEPTH = 64;
const beforeOperand = /^([^\w)\]?]+|select|where|and|or|not|when|then|else|between|limit|offset|to|default|interval)$/;
/** Drivers generate the names of savepoints, cursors and prepared statements. */
const generatedNames = [
  /^(savepoint|release|rollback(?: work| transaction)? to|close|deallocate|fetch|move) .*/,
  /^(declare|prepare(?! transaction)|execute) \S+/,
  /( current of) \S+/,
];

/** The words of a statement in lower case, with `?` for each value. Quoted names start with `"`, so they equal no keyword. */
export function wordsOf(tokens: readonly Token[]): string[] {
  const words: string[] = [];
  for (const { type, text } of tokens) {
    const word = type === 'value' ? '?' : (/[\x80-\xff]/.test(text) ? utf8(text) : text).toLowerCase();
    const last = words.at(-1) ?? '';
    if (word === '?' || (/^(true|false|null)$/.test(word) && last !== 'is' && last !== 'not')) {
      if (last === '-' && beforeOperand.test(words.at(-2) ?? '')) words.pop();
      words.push('?');
    } else if (last === '.' && words.length > 1) {
      const [owner = ''] = words.splice(-2);
      const name = type === 'name' ? word.slice(1, -1) : word;
      words.push(owner === 'public' || owner === '"public' ? `"${name}` : `${owner}.${name}`);
    } else {
      words.push(type === 'name' ? `"${word.slice(1, -1)}` : word);
    }
  }
  return words;
}

export const unquoted = (word: string): string => (word.startsWith('"') ? word.slice(1) : word);

/** Lists and rows collapse, so that their length does not change the shape. */
export function shapeOf(words: readonly string[]): string {
  /** For each open bracket, the words of each of its items. */
  const groups: string[][][] = [[[]]];
  const close = (): string =>
    groups
      .pop()!
      .map((item) => item.join(' '))
      .filter((item, index, all) => item !== all[index - 1])
      .join(', ');

  for (const word of words) {
    if (word === ',') groups.at(-1)!.push([]);
    else if ((word === '(' || word === '[') && groups.length < MAX_DEPTH) groups.push([[]]);
    else if ((word === ')' || word === ']') && groups.length > 1) {
      const group = `${word === ')' ? '(' : '['}${close()}${word}`;
      const items = groups.at(-1)!;
      if (items.at(-1)!.length === 0 && items.at(-2)?.at(-1) === group) items.pop();
      else items.at(-1)!.push(group);
    } else groups.at(-1)!.at(-1)!.push(unquoted(word));
  }
  let shape = close();
  while (groups.length > 0) shape = `${close()} (${shape}`;
  return generatedNames
    .reduce((text, name) => text.replace(name, '$1'), shape)
    .replace(/ (::) | (?=\[)/g, '$1')
    .replace(/\b(count|sum|min|max|avg|now|coalesce|lower|upper|cast|nextval|get_lock|pg_\w{0,30}lock) \(/g, '$1(');
}
