import { isCredentialName, MASKED } from './names.ts';

// Tests choose passwords such as `password` or `database`, which are also parts of routes, statements and sentences.

const ordinary = /^([A-Za-z][a-z]{1,13}|[A-Z]{2,10}|[A-Za-z][a-z]{1,9}[_-]?[Pp]assword)$/;
/** A word that is no part of a path, of a longer name, or of a flag. */
const word = /(?<![\w/.-](?<!\\[nrt]|%[\dA-F]{2}))(?<!\\|%\w?)[A-Za-z][\w-]{1,19}(?![\w/-]|\.\w)/g;
const CONTEXT = 48;

/** An ordinary word gets quotes, by which `growingMask` knows to hide it only as a value. Other credentials stay as they are. */
export const quotedIfWord = (credential: string): string =>
  ordinary.test(credential) ? `"${credential}"` : credential;

export const isQuotedWord = (credential: string): boolean =>
  /^".+"$/.test(credential) && ordinary.test(credential.slice(1, -1));

type Place = (before: string, after: string) => boolean;

export const isValue: Place = (before, after) =>
  (/[:=,[(>] ?\\*["']$/.test(before) && /^\\*["']( ?[,;)\]}…]|\n|$)/.test(after)) ||
  /[\w\]]=["']?$/.test(before) ||
  (before.endsWith(' = ') && /^(;|$)/.test(after)) ||
  (before.endsWith('>') && after.startsWith('</')) ||
  isCredentialName(/(?:^|\s)(\w+):? ["']$|(?:^|\s)(\w+): $/.exec(before)?.slice(1).join('') ?? '');

export const isNoName: Place = (before, after) => !/^(\\*["']|\]|%5D)?(:| ?=)/.test(after) || isValue(before, after);

export function withoutWords(text: string, words: ReadonlySet<string>, isHidden: Place): string {
  if (words.size === 0) return text;
  return text.replace(word, (found, at: number) => {
    const end = at + found.length;
    return words.has(found) && isHidden(text.slice(Math.max(0, at - CONTEXT), at), text.slice(end, end + CONTEXT))
      ? MASKED
      : found;
  });
}
