import { type DataLibrary, type FixChange, type Frame, groupsOf, type TriedFix } from '@qflow/core';
import { uniq } from 'es-toolkit';
import type { Call } from '../instruments/trace/call.ts';

interface Terms {
  readonly lock: string;
  /** Where the read joins other tables, which PostgreSQL has to leave unlocked. */
  lockOf(table: string): string;
  readonly transaction: string;
  /** The way into a transaction that is open already. */
  readonly 'open-transaction': string;
  readonly serializable: string;
  index(columns: readonly string[], table: string): string;
}

const quotedIn = (columns: readonly string[], quote = "'"): string =>
  columns.map((one) => quote + one + quote).join(', ');

const terms: Readonly<Record<DataLibrary, Terms>> = {
  django: {
    lock: 'select_for_update()',
    lockOf: () => 'select_for_update(of=["self"])',
    transaction: 'transaction.atomic()',
    'open-transaction': 'its database alias',
    serializable: 'transaction.atomic(), and SET TRANSACTION ISOLATION LEVEL SERIALIZABLE as its first statement',
    index: (columns, table) => `UniqueConstraint(fields=[${quotedIn(columns, '"')}], name="${table}_unique")`,
  },
  sqlalchemy: {
    lock: 'with_for_update()',
    lockOf: (table) => `with_for_update(of=<the model of ${table}>)`,
    transaction: 'one session, which commits only at the end',
    'open-transaction': 'its session',
    serializable: 'session.connection(execution_options={"isolation_level": "SERIALIZABLE"}) at its start',
    index: (columns) => `UniqueConstraint(${quotedIn(columns, '"')})`,
  },
  prisma: {
    lock: 'tx.$queryRaw`SELECT … FOR UPDATE` ahead of that read',
    lockOf: () => terms.prisma.lock,
    transaction: 'prisma.$transaction(async (tx) => …)',
    'open-transaction': 'its client tx',
    serializable: "prisma.$transaction(async (tx) => …, { isolationLevel: 'Serializable' })",
    index: (columns) => `@@unique([${columns.join(', ')}])`,
  },
  typeorm: {
    lock: "lock: { mode: 'pessimistic_write' }",
    lockOf: (table) => `lock: { mode: 'pessimistic_write', tables: ['${table}'] }`,
    transaction: 'dataSource.transaction(async (manager) => …)',
    'open-transaction': 'its EntityManager',
    serializable: "dataSource.transaction('SERIALIZABLE', async (manager) => …)",
    index: (columns) => `@Unique([${quotedIn(columns)}])`,
  },
  sequelize: {
    lock: '{ transaction, lock: true }',
    lockOf: (table) => `{ transaction, lock: { level: 'UPDATE', of: <the model of ${table}> } }`,
    transaction: 'sequelize.transaction(async (transaction) => …)',
    'open-transaction': '{ transaction }',
    serializable: "sequelize.transaction({ isolationLevel: 'SERIALIZABLE' }, async (transaction) => …)",
    index: (columns) => `indexes: [{ unique: true, fields: [${quotedIn(columns)}] }]`,
  },
  drizzle: {
    lock: ".for('update')",
    lockOf: (table) => `.for('update', { of: ${table} })`,
    transaction: 'db.transaction(async (tx) => …)',
    'open-transaction': 'its tx',
    serializable: "db.transaction(async (tx) => …, { isolationLevel: 'serializable' })",
    index: (columns) => `unique().on(${columns.map((one) => `table.${one}`).join(', ')})`,
  },
  knex: {
    lock: '.forUpdate()',
    lockOf: (table) => `.forUpdate('${table}')`,
    transaction: 'knex.transaction(async (trx) => …)',
    'open-transaction': 'its trx',
    serializable: "knex.transaction(async (trx) => …, { isolationLevel: 'serializable' })",
    index: (columns) => `table.unique([${quotedIn(columns)}])`,
  },
  sql: {
    lock: 'FOR UPDATE',
    lockOf: (table) => `FOR UPDATE OF ${table}`,
    transaction: 'BEGIN and COMMIT on one connection',
    'open-transaction': 'its connection',
    serializable: 'SET TRANSACTION ISOLATION LEVEL SERIALIZABLE',
    // Other names need quotes, which differ between the servers.
    index: (columns, table) =>
      /^[a-z\d_]+$/.test(table + columns.join(''))
        ? `ALTER TABLE ${table} ADD UNIQUE (${columns.join(', ')})`
        : 'a UNIQUE constraint',
  },
};

/** With the other libraries, a block around the calls takes the place of their commits. */
export const hasExplicitCommits = (library: DataLibrary): boolean => library === 'sqlalchemy' || library === 'sql';

/** @param source the line that sends the call */
export function codeOf(
  change: Pick<FixChange, 'kind' | 'library' | 'table' | 'columns'>,
  call: Call,
  source = '',
): string {
  const { kind, library, table = '', columns = [] } = change;
  const own = terms[library];
  if (kind === 'unique-index') return own.index(columns, table);
  if (kind !== 'lock') return own[kind];
  const [lock, ofJoin] = lockTermsOf(library, table, source);
  const hasJoin = call.touches.length > 1 && / join |…/.test(call.shape);
  const code = hasJoin && ofJoin !== lock ? `${ofJoin} (on MySQL: ${lock})` : lock;
  // A mapper also reads for an attribute or a flush, and those take no lock.
  const isImplicit = library !== 'sql' && source !== '' && (!source.includes('(') || /\.(commit|flush)\(/.test(source));
  return isImplicit ? `a query of your own with ${code}, ahead of that line` : code;
}

/** For one table, and for a join. Two libraries have a second way to query, with other terms. */
function lockTermsOf(library: DataLibrary, table: string, source: string): readonly [string, string] {
  if (library === 'sqlalchemy' && /session\.(get|get_one|refresh)\(/.test(source))
    return ['with_for_update=True', `with_for_update={"of": <the model of ${table}>}`];
  if (library === 'typeorm' && /\.get(One|Many)\w*\(/.test(source))
    return [".setLock('pessimistic_write')", `.setLock('pessimistic_write', undefined, [<the alias of ${table}>])`];
  return [terms[library].lock, terms[library].lockOf(table)];
}

const TRANSACTIONS = {
  transaction: 'one transaction',
  'open-transaction': 'the transaction that the request has open on another connection',
  serializable: 'one serializable transaction',
};

const ERRORS = {
  duplicate: 'The loser of the race then gets the error of a duplicate key, which the code has to handle.',
  serialization: 'The loser of the race then gets a serialization failure, so the code has to repeat its transaction.',
};

/** Such as `Lock the row of owners at boards.py:22, using FOR UPDATE.` */
export function sentenceOfFix({ changes, newErrors = [] }: TriedFix): string {
  const sentences = groupsOf(changes, ({ kind, code }) => `${kind} ${code}`).map(sentenceOfChanges);
  // These two refuse a lock outside a transaction.
  const isStrict = changes.some(({ kind, library }) => kind !== 'lock' && ['django', 'typeorm'].includes(library));
  if (isStrict && changes.some(({ kind }) => kind === 'lock'))
    sentences.push('Other callers of that read then need a transaction too.');
  return [...sentences, ...newErrors.map((error) => ERRORS[error])].join(' ');
}

const listed = (items: readonly string[]): string => new Intl.ListFormat('en').format(uniq(items));

const placeOf = ({ file, line, function: name }: Frame): string | undefined =>
  file === undefined ? name : line === undefined ? file : `${file}:${line}`;

/** @param changes differ only in their places */
function sentenceOfChanges(changes: readonly [FixChange, ...FixChange[]]): string {
  const [{ kind, table, columns = [], code }] = changes;
  if (kind === 'unique-index') return `Make ${listed(columns)} unique in ${table}, using ${code}.`;
  if (kind === 'lock') {
    const places = changes.map((one) => (placeOf(one) ? `at ${placeOf(one)}` : 'where the request first reads it'));
    return `Lock the row of ${table} ${listed(places)}, using ${code}.`;
  }
  const commits = changes.flatMap((one) => one.commits ?? []).flatMap((one) => placeOf(one) ?? []);
  const each = uniq(changes.map(spanOf)).length > 1 && kind !== 'open-transaction' ? ' each' : '';
  const removal = commits.length > 0 ? ` Remove the commit at ${listed(commits)}.` : '';
  return `Put ${listed(changes.map(spanOf))} into ${TRANSACTIONS[kind]}${each}, using ${code}.${removal}`;
}

function spanOf(change: FixChange): string {
  const { until = {} } = change;
  const [from, to] = [placeOf(change), placeOf(until)];
  if (from === undefined) return 'these calls';
  if (to === undefined) return `the calls from ${from} to the last write`;
  if (from === to) return `the calls at ${from}`;
  const isOneBlock = until.file === change.file && until.function === change.function && until.line! > change.line!;
  return isOneBlock
    ? `the calls from ${from} to line ${until.line}`
    : `the calls from the one at ${from} to the one at ${to}`;
}
