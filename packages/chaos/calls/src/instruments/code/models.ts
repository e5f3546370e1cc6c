import type { DataLibrary } from '@qflow/core';
import { escapeRegExp, uniqBy } from 'es-toolkit';
import type { SourceText } from './sources.ts';

/** The definition of a table in the project's code. */
export interface Model {
  /** Of its class or its variable. */
  readonly name: string;
  /** From its head to that of the next definition. */
  readonly text: string;
}

const PYTHON = /^class (\w+)\(/gm;
const PRISMA = /^model (\w+) \{/gm;

/** The beginnings of definitions, each with its name. */
const heads: Partial<Record<DataLibrary, RegExp>> = {
  django: PYTHON,
  sqlalchemy: PYTHON,
  prisma: PRISMA,
  'prisma-8': PRISMA,
  typeorm: /@Entity\([^@]*?(?:@\w+\([^@]*?)*?\bclass (\w+)|(\w+) = new EntitySchema\b/g,
  sequelize: /\bclass (\w+)\s+extends\s+[\w.]*Model\b|(\w+) = [\w.]+\.define\b/g,
  drizzle: /(\w+) = [\w.]*[tT]able\(/g,
};

/** Mappers derive one name from the other by their case and their underscores. */
const plain = (name: string): string => name.replaceAll('_', '').toLowerCase();

/** Undefined unless exactly one definition fits. */
export function modelOf(table: string, library: DataLibrary, texts: readonly SourceText[]): Model | undefined {
  const head = heads[library];
  const all = (head ? texts : []).flatMap(({ path, text }) => {
    const found = [...text.matchAll(head!)];
    return found.map(({ 1: one, 2: other, index }, at) => ({
      path,
      name: one ?? other!,
      text: text.slice(index, found[at + 1]?.index),
    }));
  });
  const naming = /(?:db_table|__tablename__|tableName|@@map|@Entity|[tT]able)\b[\s:=({]*(?:name: )?["'`]([^"'`]+)/;
  const namedIn = ({ text }: Model) => naming.exec(text)?.[1];
  const isDerived = ({ path, name, text }: (typeof all)[number]): boolean => {
    const own = [name, ...(/(?:define\(|[nN]ame: )["'`](\w+)/.exec(text)?.slice(1) ?? [])].map(plain);
    if (library === 'sequelize') return own.some((one) => [one, `${one}s`].includes(plain(table)));
    if (library !== 'django') return own.includes(plain(table));
    const app = /(\w+)\/models\b/.exec(path)?.[1];
    return table.toLowerCase() === `${app}_${name.toLowerCase()}`;
  };
  const named = all.filter((one) => namedIn(one)?.toLowerCase() === table.toLowerCase());
  const fitting = named.length > 0 ? named : all.filter((one) => !namedIn(one) && isDerived(one));
  // A generated client has a copy of its schema.
  const [only, other] = uniqBy(fitting, ({ text }) => text.trim());
  return other === undefined ? only : undefined;
}

/** The property that a column has in its model. Undefined where the definition does not show it, as for an inherited one. */
export function propertyOf(column: string, { text }: Model): string | undefined {
  const quoted = `["'\`]${escapeRegExp(column)}["'\`]`;
  const mapped = [
    // `owner = models.CharField(db_column="x")`, `owner: integer('x')`, `owner: { name: 'x' }` and `owner Int @map("x")`
    `(\\w+) = [\\w.]+\\([^()]*db_column=${quoted}`,
    `(\\w+): \\w+\\(${quoted}`,
    `(\\w+): \\{[^{}]*\\bname: ${quoted}`,
    `^\\s*(\\w+) .*@map\\(${quoted}`,
    // `@Column({ name: 'x' }) owner: number`
    `Column\\([^()]*\\bname: ${quoted}[^()]*\\)\\s*(?:@\\w+\\(.*\\)\\s*)*(?:(?:public|readonly|declare) )*(\\w+)`,
  ].flatMap((pattern) => new RegExp(pattern, 'm').exec(text)?.[1] ?? []);
  const declared = [...text.matchAll(/(?:^\s*|[{,] |\) )(\w+)(?:[?!]?:| +=| +[A-Z]|,| \})/gm)].map(([, name]) => name!);
  // The column of a relation ends with the key of its target.
  const [own, relation] = ['', 'id'].map((end) => declared.find((name) => plain(name) + end === plain(column)));
  return mapped[0] ?? own ?? relation;
}
