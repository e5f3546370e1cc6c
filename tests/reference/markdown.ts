export const table = (names: readonly string[], rows: readonly (readonly string[])[]): string =>
  [names, names.map(() => '---'), ...rows].map((cells) => `| ${cells.map(inCell).join(' | ')} |`).join('\n');

/** Rows that differ only in their first cell become one, which lists those cells. */
export function merged(rows: readonly (readonly string[])[]): readonly (readonly string[])[] {
  const byRest = new Map<string, readonly string[]>();
  for (const [name = '', ...rest] of rows) {
    const key = JSON.stringify(rest);
    const [earlier] = byRest.get(key) ?? [];
    byRest.set(key, [earlier === undefined ? name : `${earlier}, ${name}`, ...rest]);
  }
  return [...byRest.values()];
}

const inCell = (text: string): string => text.replaceAll('|', '\\|').replaceAll('\n', ' ');

export const code = (text: string): string => `\`${text}\``;

/** One page: its parts with an empty line between them. */
export const page = (...parts: readonly string[]): string => `${parts.join('\n\n')}\n`;
