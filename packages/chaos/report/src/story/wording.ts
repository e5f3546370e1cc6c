import { duration } from '../quantities.ts';

/** What a check says as people read it: times in fitting units. */
export const readable = (text: string): string =>
  text.replace(/\b(\d+(?:\.\d+)?) ms\b/g, (_, milliseconds) => duration(Number(milliseconds)));

/** A value as JSON, cut where it is long: answers may hold thousands of elements. */
export function shown(value: unknown, longest = 60): string {
  const text = JSON.stringify(value) ?? '';
  return text.length <= longest ? text : `${text.slice(0, longest - 1)}…`;
}

/** The beginning of a sentence. Names of nodes stay as they are. */
export const capital = (text: string): string =>
  /^[a-z]+\d/.test(text) ? text : text.slice(0, 1).toUpperCase() + text.slice(1);

/** `once` is not worth a word. */
export const times = (count: number): string => (count === 1 ? '' : count === 2 ? ' twice' : ` ${count} times`);

/** `n1`, `n1 and n2`, `n1, n2 and n3`. */
export const listed = (names: readonly string[]): string =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

/** `a, b and 3 more`. */
export const firstOf = (names: readonly string[], most: number): string =>
  `${names.slice(0, most).join(', ')}${names.length > most ? ` and ${names.length - most} more` : ''}`;
