// In MySQL, one UPDATE or DELETE may join several tables, and write to any of them.
import { isName } from './names.ts';
import { unquoted } from './shape.ts';

/** A table in the list of such a statement. */
export interface Joined {
  readonly table: string;
  /** The word after it, or after its AS. It may be a keyword, which no target equals. */
  readonly alias: string;
}

/** The first word of each item in the list that starts here. Brackets hide their commas. */
function itemsAt(words: readonly string[], start: number, end: RegExp): readonly string[] {
  const items = [words[start]];
  let depth = 0;
  for (let at = start; at < words.length && (depth > 0 || !end.test(words[at]!)); at++) {
    if (words[at] === '(') depth += 1;
    else if (words[at] === ')') depth -= 1;
    else if (words[at] === ',' && depth === 0) items.push(words[at + 1]);
  }
  return items.filter(isName).map((item) => unquoted(item!));
}

const lastPartOf = (name: string): string => name.slice(name.lastIndexOf('.') + 1);

const tableCalled = (name: string, joined: readonly Joined[]): string | undefined =>
  (joined.find(({ alias }) => alias === name) ?? joined.find(({ table }) => lastPartOf(table) === name))?.table;

/** `update a join b c set c.x = 1` changes b. Only the schema tells the table of a bare column, so that counts for the first one. */
export const updatedTables = (words: readonly string[], afterSet: number, joined: readonly Joined[]) =>
  itemsAt(words, afterSet, /^(where|order|limit|returning)$/).flatMap(
    (column) => tableCalled(column.split('.').at(-2) ?? '', joined) ?? joined[0]?.table ?? [],
  );

/** `delete a, c from a join b c` and `delete from a, c using a join b c` change a and b. */
export const deletedTables = (words: readonly string[], firstTarget: number, joined: readonly Joined[]) =>
  itemsAt(words, firstTarget, /^(from|using)$/).map((target) => {
    const name = target.replace(/\.\*$/, '');
    return tableCalled(lastPartOf(name), joined) ?? name;
  });
