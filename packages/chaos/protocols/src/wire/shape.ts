import { createHash } from 'node:crypto';

const MAX_SHAPE = 2_000;
/** The most tables or keys that one call or transaction lists. */
const MAX_NAMES = 100;

export const unique = (names: readonly string[]): string[] => [...new Set(names)].slice(0, MAX_NAMES);

/** Grammars read Latin-1, and people read UTF-8. The copy also frees the text that a slice came from. */
export const utf8 = (text: string): string => Buffer.from(text, 'latin1').toString();

/** The digest keeps two long shapes apart that differ only at their end. */
export const bounded = (shape: string): string =>
  shape.length <= MAX_SHAPE
    ? shape
    : `${shape.slice(0, MAX_SHAPE)}… ${createHash('sha256').update(shape).digest('hex').slice(0, 8)}`;

/** Random tokens have no digit now and then, so length and capitals count, too. A version such as `v1` is no id. */
export const isId = (word: string): boolean =>
  !/^v\d$/.test(word) &&
  (/[\d@%]|^[a-f-]{8,}$/i.test(word) ||
    (word.length >= 16 && word.replace(/[^A-Z]/g, '').length > 4 && /[a-z]/.test(word)));

/** `user:17:cart` is `user:#:cart`. A binary key is all id. */
export function withoutIds(key: string): string {
  if (/[\p{Cc}\ufffd]/u.test(key)) return '#';
  return key
    .replace(/[^:/|{}\s]+/g, (part) => (part.includes('@') ? '#' : part))
    .replace(/[\p{L}\d_%+=-]+/gu, (word) => (isId(word) ? '#' : word));
}
