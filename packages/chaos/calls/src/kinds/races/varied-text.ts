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
