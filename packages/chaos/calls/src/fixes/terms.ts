/**
 * The terms in which each library makes a change. The first row that fits is printed, and the rows of `sql` fit everywhere.
 *
 * `tests/adapters/terms.long.test.ts` applies every row to a project, and fails for a row that it lacks. So add a row only with such a
 * project. In a term, `…` stands for the user's own code: the condition of the read, or the calls of the transaction.
 */
import type { DataLibrary, FixChange } from '@qflow/core';

/** The facts about one change. Names are spelled as the server or the source has them. */
export interface Use {
  /** The statement at its line. Empty where the lock needs a query of its own. */
  readonly source: string;
  readonly table: string;
  /** The table in SQL, with the quotes that it needs. */
  readonly relation: string;
  /** The server is one like PostgreSQL, and not like MySQL. */
  readonly isStandardSql: boolean;
  /** The read joins other tables, which PostgreSQL has to leave unlocked. */
  readonly isJoin: boolean;
  /** The name of the table within that read. */
  readonly alias: string | undefined;
  readonly model: string | undefined;
  /** The model is a decorated class. */
  readonly isDecorated: boolean;
  /** Of an index. */
  readonly columns: readonly string[];
  readonly properties: readonly string[] | undefined;
  /** Its line stands in a coroutine of Python. */
  readonly isAsync: boolean;
}

export interface Term {
  readonly library: DataLibrary;
  readonly kind: FixChange['kind'];
  readonly form: string;
  /** The code, or a falsy value where the precondition of its form does not hold. */
  of(use: Use): string | false | undefined;
}

/** This form of a lock is a new statement ahead of the read. */
export const OWN_QUERY = 'own query';

type Forms = Partial<Record<Term['kind'], Readonly<Record<string, Term['of']>>>>;

const listed = (names: readonly string[], quote = "'"): string => names.map((one) => quote + one + quote).join(', ');

/** Only PostgreSQL minds the case of a name without quotes. */
export const inSql = (name: string, isStandardSql: boolean): string =>
  isStandardSql && /[^a-z\d_]|^(user|order|group)$/.test(name) ? `"${name}"` : name;

/** One line of Python may also read a related row, as `Member.objects.get(…).card` does. A term on its query would lock the member. */
const namesModel = ({ source, model }: Use): boolean => model === undefined || source.split(/\W/).includes(model);

/** A test of Django's `TestCase` runs in a transaction that has had its first statement. */
const DJANGO_LEVEL =
  'if not connection.savepoint_ids: connection.cursor().execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")';
const isQuerySet = (use: Use): boolean => namesModel(use) && /\.(objects|filter|select_related)\b/.test(use.source);

const django: Forms = {
  lock: {
    queryset: (use) => isQuerySet(use) && !use.isJoin && 'select_for_update()',
    join: (use) => isQuerySet(use) && 'select_for_update(of=["self"])',
    [OWN_QUERY]: ({ model, isStandardSql }) =>
      model && `list(${model}.objects.select_for_update(${isStandardSql ? 'of=["self"]' : ''}).filter(…))`,
  },
  transaction: {
    block: ({ isAsync }) => !isAsync && 'transaction.atomic()',
    coroutine: () => 'await sync_to_async(transaction.atomic(…))()',
  },
  serializable: { 'first statement': () => DJANGO_LEVEL },
  'unique-index': {
    constraint: ({ properties, table }) =>
      properties && `models.UniqueConstraint(fields=[${listed(properties, '"')}], name="${table}_unique")`,
  },
};

const isGet = (use: Use): boolean => namesModel(use) && /\b(session|db)\.(get|get_one)\(/i.test(use.source);
const isSelect = (use: Use): boolean =>
  namesModel(use) && /\bselect\(|\.query[.(]/.test(use.source) && !/\.get\w*\(/.test(use.source);
const awaited = (code: string, { isAsync }: Use): string => (isAsync ? `await ${code}` : code);

const sqlalchemy: Forms = {
  lock: {
    get: (use) => isGet(use) && !use.isJoin && 'with_for_update=True',
    'get with a join': (use) => isGet(use) && use.model && `with_for_update={"of": ${use.model}}`,
    select: (use) => isSelect(use) && !use.isJoin && 'with_for_update()',
    join: (use) => isSelect(use) && use.model && `with_for_update(of=${use.model})`,
    [OWN_QUERY]: (use) =>
      use.model && awaited(`session.scalar(select(${use.model}).where(…).with_for_update(of=${use.model}))`, use),
  },
  transaction: { flush: (use) => awaited('session.flush()', use) },
  serializable: {
    'first statement': (use) =>
      awaited('session.connection(execution_options={"isolation_level": "SERIALIZABLE"})', use),
  },
  'unique-index': { constraint: ({ columns }) => `UniqueConstraint(${listed(columns, '"')})` },
};

const prismaIndex: Forms['unique-index'] = {
  attribute: ({ properties }) => properties && `@@unique([${properties.join(', ')}])`,
};

const prisma: Forms = {
  lock: { [OWN_QUERY]: ({ relation }) => `await tx.$queryRaw\`SELECT * FROM ${relation} WHERE … FOR UPDATE\`` },
  transaction: { block: () => 'prisma.$transaction(async (tx) => …)' },
  serializable: { block: () => "prisma.$transaction(async (tx) => …, { isolationLevel: 'Serializable' })" },
  'unique-index': prismaIndex,
};

const prisma8: Forms = {
  lock: { query: ({ source, isJoin }) => /\.orm\./.test(source) && !isJoin && '.forUpdate()' },
  transaction: { block: () => 'db.transaction(async (tx) => …)' },
  serializable: { block: () => "db.transaction(async (tx) => …, { isolationLevel: 'Serializable' })" },
  'unique-index': prismaIndex,
};

const isBuilder = (source: string): boolean => /\.get(One|Many)\w*\(/.test(source);
const isFind = (source: string): boolean => /\.find(One|OneOrFail)?\(/.test(source);
const WRITE = "'pessimistic_write'";

const typeorm: Forms = {
  lock: {
    find: ({ source, isJoin }) => isFind(source) && !isJoin && `lock: { mode: ${WRITE} }`,
    'find with a join': ({ source, table }) => isFind(source) && `lock: { mode: ${WRITE}, tables: ['${table}'] }`,
    builder: ({ source, isJoin }) => isBuilder(source) && !isJoin && `.setLock(${WRITE})`,
    // The builder puts this alias into its SQL without quotes.
    'builder with a join': ({ source, alias }) =>
      isBuilder(source) && alias && `.setLock(${WRITE}, undefined, ['${inSql(alias, true)}'])`,
    [OWN_QUERY]: ({ model }) =>
      model && `await manager.find(${model}, { where: …, loadEagerRelations: false, lock: { mode: ${WRITE} } })`,
  },
  transaction: { block: () => 'dataSource.transaction(async (manager) => …)' },
  serializable: { block: () => "dataSource.transaction('SERIALIZABLE', async (manager) => …)" },
  'unique-index': {
    decorator: ({ properties, isDecorated }) => isDecorated && properties && `@Unique([${listed(properties)}])`,
    schema: ({ properties }) => properties && `uniques: [{ columns: [${listed(properties)}] }]`,
  },
};

const isFinder = (source: string): boolean => /\.find(One|All|ByPk)\(/.test(source);

const sequelize: Forms = {
  lock: {
    finder: ({ source, isJoin }) => isFinder(source) && !isJoin && 'transaction, lock: true',
    join: ({ source, model }) => isFinder(source) && model && `transaction, lock: { level: 'UPDATE', of: ${model} }`,
    [OWN_QUERY]: ({ model }) => model && `await ${model}.unscoped().findAll({ where: …, transaction, lock: true })`,
  },
  transaction: { block: () => 'sequelize.transaction(async (transaction) => …)' },
  serializable: { block: () => "sequelize.transaction({ isolationLevel: 'SERIALIZABLE' }, async (transaction) => …)" },
  'unique-index': { option: ({ columns }) => `indexes: [{ unique: true, fields: [${listed(columns)}] }]` },
};

const drizzle: Forms = {
  lock: {
    select: ({ source, isJoin }) => /\.(select|from)\(/.test(source) && !isJoin && ".for('update')",
    // `findFirst` takes no lock, and the `of` of a join fails for a table with a schema.
    [OWN_QUERY]: ({ model }) => model && `await tx.select().from(${model}).where(…).for('update')`,
  },
  transaction: { block: () => 'db.transaction(async (tx) => …)' },
  serializable: { block: () => "db.transaction(async (tx) => …, { isolationLevel: 'serializable' })" },
  'unique-index': {
    constraint: ({ properties }) => properties && `unique().on(${properties.map((one) => `table.${one}`).join(', ')})`,
  },
};

const isKnexQuery = (source: string): boolean => /\.(where\w*|first|select)\(/.test(source);

const knex: Forms = {
  lock: {
    query: ({ source, isJoin }) => isKnexQuery(source) && !isJoin && '.forUpdate()',
    join: ({ source, alias }) => isKnexQuery(source) && alias && `.forUpdate('${alias}')`,
    [OWN_QUERY]: ({ table }) => `await trx('${table}').where(…).forUpdate()`,
  },
  transaction: { block: () => 'knex.transaction(async (trx) => …)' },
  serializable: { block: () => "knex.transaction(async (trx) => …, { isolationLevel: 'serializable' })" },
  'unique-index': { migration: ({ columns }) => `table.unique([${listed(columns)}])` },
};

const keysOf = ({ columns }: Use): string => `{ ${columns.map((one) => `'${one}': 1`).join(', ')} }, { unique: true }`;

const mongoose: Forms = { 'unique-index': { schema: (use) => `schema.index(${keysOf(use)})` } };
const mongodbDriver: Forms = { 'unique-index': { collection: (use) => `collection.createIndex(${keysOf(use)})` } };

const sql: Forms = {
  lock: {
    statement: ({ source, isJoin }) => source !== '' && !isJoin && 'FOR UPDATE',
    join: ({ source, alias }) => source !== '' && alias && `FOR UPDATE OF ${inSql(alias, true)}`,
    [OWN_QUERY]: ({ relation }) => `SELECT * FROM ${relation} WHERE … FOR UPDATE`,
  },
  transaction: { statements: () => 'BEGIN and COMMIT on one connection' },
  serializable: { 'first statement': () => 'SET TRANSACTION ISOLATION LEVEL SERIALIZABLE' },
  'unique-index': {
    statement: ({ relation, columns, isStandardSql }) =>
      `ALTER TABLE ${relation} ADD UNIQUE (${columns.map((one) => inSql(one, isStandardSql)).join(', ')})`,
  },
};

const formsByLibrary: Readonly<Record<DataLibrary, Forms>> = {
  django,
  sqlalchemy,
  prisma,
  'prisma-8': prisma8,
  typeorm,
  sequelize,
  drizzle,
  knex,
  mongoose,
  'mongodb-driver': mongodbDriver,
  sql,
};

export const terms: readonly Term[] = Object.entries(formsByLibrary).flatMap(([library, kinds]) =>
  Object.entries(kinds).flatMap(([kind, forms]) =>
    Object.entries(forms).map(([form, of]) => ({ library, kind, form, of }) as Term),
  ),
);

export function termOf(
  library: DataLibrary,
  kind: Term['kind'],
  use: Use,
): Pick<FixChange, 'library' | 'form' | 'code'> {
  for (const wanted of [library, 'sql'] as const)
    for (const { form, of } of terms.filter((one) => one.library === wanted && one.kind === kind)) {
      // The line of a mapper has no SQL to which a clause could be added.
      const code = of(wanted === library ? use : { ...use, source: '' });
      if (code) return { library: wanted, form, code };
    }
  // No library has a term for joining an open transaction.
  return { library, code: 'the connection of that transaction' };
}
