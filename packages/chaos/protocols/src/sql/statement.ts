import type { TracedCall } from '@qflow/core';
import { MAX_SQL } from '../wire/framer.ts';
import { bounded, unique, utf8, withoutIds } from '../wire/shape.ts';
import { cachedBySql } from './cache.ts';
import { changesOfCommand } from './commands.ts';
import { impureFunctionsIn } from './functions.ts';
import { type Change, isName } from './names.ts';
import { shapeOf, unquoted, wordsOf } from './shape.ts';
import { tablesOf } from './tables.ts';
import { type Dialect, type Token, tokensOf } from './tokens.ts';

export interface Statement {
  readonly shape: string;
  readonly kind: TracedCall['kind'];
  readonly touches: readonly string[];
  readonly changes: readonly Change[];
  /** A count of zero rows shows that it found and changed nothing, unless it `hidesWrites`. */
  readonly countsRows: boolean;
  /** Its count of rows leaves out the writes in its WITH. */
  readonly hidesWrites?: boolean;
  /** The functions that it calls, as far as they may write. */
  readonly functions?: readonly string[];
  /** It may write, and has the same effect inside a transaction. DDL, procedures and COPY do not. */
  readonly isPlainWrite?: boolean;
  /** The last block comment of its text. */
  readonly comment?: string;
  /** Where it starts in its text. */
  readonly index: number;
  /** The text of a BEGIN or SET with its values, in lower case. It never leaves the proxy. */
  readonly setting?: string;
  /** The name of the statement that it prepares or executes. */
  readonly name?: string;
  readonly prepares?: Statement;
}

/** Stands for a prepared statement whose text is not known. */
export const unknownStatement: Statement = {
  shape: 'execute',
  kind: 'write',
  touches: [],
  changes: [{ verb: 'execute', table: '' }],
  countsRows: true,
  index: 0,
};

const MAX_COMMENT = 1_000;
const controls: readonly (readonly [RegExp, Statement['kind']])[] = [
  [/^(begin(?! not)|start transaction|xa (start|begin))\b/, 'begin'],
  [/^(commit|end|prepare transaction|xa commit)\b/, 'commit'],
  [/^(rollback(?!.* to$)|abort|xa rollback)\b/, 'rollback'],
  [
    /^(set(?! statement )|show|reset|use|savepoint|release|rollback|discard|deallocate|prepare|close|(un)?listen|xa|do \?$)/,
    'housekeeping',
  ],
];
const queries =
  /^(\(|select|with|values|table|explain|desc|describe|fetch|move|declare|lock|unlock|copy|set|insert|replace|update|delete|merge)$/;
const sessionFunctions =
  /^(pg_catalog\.)?(select|version|now|database|schema|user|current_\w+|set_config|connection_id|pg_backend_pid|pg_is_in_recovery|cast|char|varchar|convert_tz|timediff|utc_timestamp)$/;
/** Drivers look up types on each new connection. */
const typeCatalogue = /^(pg_catalog\.)?pg_(type|range|enum)$/;

const parsers: Partial<Record<Dialect, (sql: string) => readonly Statement[]>> = {};

export function parseSql(sql: string, dialect: Dialect): readonly Statement[] {
  parsers[dialect] ??= cachedBySql((text) => parse(text, dialect));
  return parsers[dialect](sql);
}

function parse(sql: string, dialect: Dialect): Statement[] {
  const comments: string[] = [];
  const all = tokensOf(sql, dialect, (text) => comments.push(text));
  const comment = utf8(comments.at(-1)?.slice(0, MAX_COMMENT) ?? '');
  const statements: Statement[] = all.map((tokens) => ({ comment, ...statementOf(tokens, dialect) }));
  // A clipped text ends somewhere among its values.
  const last = sql.length > MAX_SQL - 1_024 ? statements.pop() : undefined;
  return last ? [...statements, { ...last, shape: `${last.shape.split('?')[0]}…` }] : statements;
}

function statementOf(tokens: readonly Token[], dialect: Dialect): Statement {
  const words = wordsOf(tokens);
  const [verb = '', name = ''] = words;
  const shape = bounded(/^(notify|listen|unlisten)$/.test(verb) ? withoutIds(shapeOf(words)) : shapeOf(words));
  const base = { shape, touches: [], changes: [], countsRows: false, index: tokens[0]!.index };
  const isBlock = verb === 'do' && dialect === 'postgres';
  const control = isBlock ? undefined : controls.find(([pattern]) => pattern.test(shape))?.[1];
  if (verb === 'execute') return { ...unknownStatement, name, index: base.index };
  if (verb === 'prepare' && words.includes('as')) {
    const body = tokens.slice(tokens.findIndex(({ text }) => /^as$/i.test(text)) + 1);
    if (queries.test(body[0]?.text.toLowerCase() ?? ''))
      return { kind: 'housekeeping', name, prepares: statementOf(body, dialect), ...base };
  }
  if (control !== undefined) {
    return { kind: control, setting: startOf(tokens), ...base };
  }

  const countsRows = queries.test(verb);
  const found = countsRows
    ? tablesOf(words, dialect)
    : { read: [], changes: changesOfCommand(words, dialect), writingQueries: [] };
  // MySQL qualifies a table by its database, which the connection has chosen already.
  const local = (table: string) => (dialect === 'postgres' ? table : table.slice(table.indexOf('.') + 1)).slice(0, 200);
  const isPlan = verb === 'explain' && !/^explain .{0,80}analy[sz]e(?! (false|off|0))/.test(startOf(tokens));
  const changes = isPlan ? [] : found.changes.map((change) => ({ verb: change.verb, table: local(change.table) }));
  const touches = unique([...found.changes.map(({ table }) => table), ...found.read].map(local).filter(Boolean));
  const callsFunction = () =>
    words.some((word, at) => words[at + 1] === '(' && isName(word) && !sessionFunctions.test(word));
  const isPing = verb === 'select' && touches.length === 0 && !callsFunction();
  const isHousekeeping = isPing || touches.some((table) => typeCatalogue.test(table));
  const functions = isPlan || isHousekeeping ? [] : unique(impureFunctionsIn(words));
  return {
    ...base,
    kind: changes.length > 0 ? 'write' : isHousekeeping ? 'housekeeping' : 'read',
    touches,
    changes,
    countsRows,
    hidesWrites: hidesWrites(words, found.writingQueries),
    functions,
    isPlainWrite:
      /^(select|with|insert|replace|update|delete|merge)$/.test(verb) && changes.length + functions.length > 0,
  };
}

/**
 * The server counts only the rows of the main statement. `with u as (update …) insert … where not exists (select from u)` gets
 * INSERT 0 0 exactly where it has updated a row. So such a statement counts as a write whatever its count is, except in two forms:
 *
 * - `with u as (update … returning *) select * from u` has a row for each one that it has changed.
 * - A statement with SKIP LOCKED claims jobs, and returns them. As a write, each idle poll would hide the changes of its table.
 *
 * @param writingQueries the names of the queries in its WITH that write
 */
function hidesWrites(words: readonly string[], writingQueries: readonly string[]): boolean {
  if (writingQueries.length === 0) return false;
  const countsItsWrite =
    writingQueries.length === 1 && words.at(-2) === 'from' && unquoted(words.at(-1)!) === writingQueries[0];
  const claimsJobs = words.some((word, at) => word === 'skip' && words[at + 1] === 'locked');
  return !countsItsWrite && !claimsJobs;
}

const startOf = (tokens: readonly Token[]): string =>
  tokens
    .slice(0, 40)
    .map(({ text }) => text.slice(0, 40).toLowerCase())
    .join(' ');
