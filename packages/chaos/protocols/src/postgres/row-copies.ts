import type { Client } from 'pg';

// Copies a row, so that a statement which has met one row in a test meets several.
//
// A copy of the bus `(id 1, depot 4, plate 'AB-1')` keeps its depot, since the statement may ask for that. Each unique index needs one
// column with another value: `id` gets the next of its sequence, and `plate` a random text. A foreign key never changes.

const COLUMNS = `select attnum as number, quote_ident(attname) as name, format_type(atttypid, atttypmod) as type,
    atttypid::regtype::text as "plainType", attgenerated <> '' as "isGenerated",
    attidentity <> '' or coalesce(pg_get_expr(adbin, adrelid) like 'nextval(%', false) as "hasSequence",
    exists (select from pg_constraint where conrelid = attrelid and contype = 'f' and attnum = any(conkey)) as "isReference"
  from pg_attribute left join pg_attrdef on adrelid = attrelid and adnum = attnum
  where attrelid = $1::regclass and attnum > 0 and not attisdropped order by attnum`;
const UNIQUE_KEYS = `select (indkey::int2[])[0:indnkeyatts - 1] as numbers from pg_index where indrelid = $1::regclass and indisunique`;
/** The classes of the errors that a value causes: bad data, and a violated constraint. */
const OF_VALUES = /^2[23]/;

interface Column {
  readonly number: number;
  /** Quoted by the server, as is its type. */
  readonly name: string;
  readonly type: string;
  readonly plainType: string;
  readonly isGenerated: boolean;
  readonly hasSequence: boolean;
  readonly isReference: boolean;
}

/** The expression of a value that no row has. Undefined for a type without one. */
function freshValueOf({ name, type, plainType }: Column, relation: string): string | undefined {
  if (plainType === 'uuid') return 'md5(random()::text)::uuid';
  if (/^(smallint|integer|bigint)$/.test(plainType)) return `(select max(${name}) + 1 from ${relation})`;
  return /^(text|character varying|character|citext)$/.test(plainType) ? `md5(random()::text)::${type}` : undefined;
}

/**
 * Resolves with the key of the copy. Undefined: a constraint allows none.
 * @param relation quoted @param id the expression of the key of the row `r`
 */
export async function copyRow(client: Client, relation: string, id: string, key: string): Promise<string | undefined> {
  const columns = (await client.query<Column>(COLUMNS, [relation])).rows.filter(({ isGenerated }) => !isGenerated);
  const uniqueKeys = (await client.query<{ numbers: number[] }>(UNIQUE_KEYS, [relation])).rows;
  const mayVary = (column: Column): boolean => !column.isReference && freshValueOf(column, relation) !== undefined;
  const varied = uniqueKeys.map(({ numbers }) =>
    numbers.flatMap((wanted) => columns.filter(({ number }) => number === wanted)).findLast(mayVary),
  );
  const written = columns.filter(({ hasSequence }) => !hasSequence);
  const values = written.map((column) => (varied.includes(column) ? freshValueOf(column, relation) : column.name));
  const text = `insert into ${relation} as r (${written.map(({ name }) => name)})
    select ${values} from ${relation} r where ${id} = $1 returning ${id} as key`;
  try {
    return (await client.query(text, [key])).rows[0]?.key;
  } catch (thrown) {
    if (OF_VALUES.test(Object(thrown).code)) return undefined;
    throw thrown;
  }
}
