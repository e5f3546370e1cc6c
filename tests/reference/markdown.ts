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

/** A written page in which this table replaces the one with the same head. */
export function withTable(text: string, printed: string): string {
  const [head = ''] = printed.split('\n');
  const parts = text.trimEnd().split('\n\n');
  const at = parts.findIndex((part) => part.startsWith(`${head}\n`));
  if (at < 0) throw new Error(`the page has no table with the head "${head}"`);
  return page(...parts.with(at, printed));
}
