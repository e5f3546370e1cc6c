import { unquoted } from './shape.ts';
import type { Dialect } from './tokens.ts';

export interface Change {
  readonly verb: string;
  /** Empty where the text names none. */
  readonly table: string;
}

export const isName = (word = ''): boolean => /^["\p{L}\d_]/u.test(word);

/** The keywords between a verb and its table. Each is reserved in its dialect, and may name a table in the other one. */
const MODIFIERS = {
  postgres: /^(only|lateral|table|concurrently|into)$/,
  mysql: /^(lateral|table|low_priority|high_priority|delayed|ignore|into)$/,
};

/** The place of the first word from this one on that is no modifier. */
export function skipModifiers(words: readonly string[], from: number, dialect: Dialect): number {
  const modifiers = MODIFIERS[dialect === 'postgres' ? dialect : 'mysql'];
  let at = from;
  while (modifiers.test(words[at] ?? '')) at += 1;
  const [condition] = /^if (not )?exists\b/.exec(words.slice(at, at + 3).join(' ')) ?? [];
  return condition === undefined ? at : skipModifiers(words, at + condition.split(' ').length, dialect);
}

export const nameAt = (words: readonly string[], at: number): string => (isName(words[at]) ? unquoted(words[at]!) : '');
