import type { Definition } from '../state/definitions.ts';
import { LOCK_TIMEOUT_SECONDS } from '../state/rewinder.ts';
import type { SchemaReading } from '../state/schema-rewinder.ts';
import { connectTo, isRemote, OF_SERVER, type Query, quoted, serverOf } from './tables.ts';
import { bodyOf } from './triggers.ts';

/** In the order of their creation. */
const kinds = [
  'database',
  'sequence',
  'table',
  'function',
  'procedure',
  'view',
  'event',
  'index',
  'constraint',
  'trigger',
];
const TABLES = `select table_schema as db, table_name as name, table_type as type, engine as engine,
  if(table_type in ('VIEW', 'SEQUENCE'), lower(table_type), 'table') as kind from information_schema.tables where table_schema not in ${OF_SERVER}`;
const ROUTINES = `select routine_schema as db, routine_name as name, lower(routine_type) as kind from information_schema.routines
  where routine_schema not in ${OF_SERVER}`;
const EVENTS = `select event_schema as db, event_name as name, 'event' as kind from information_schema.events where event_type = 'RECURRING'`;
const TRIGGERS = `select trigger_schema as db, trigger_name as name, event_object_table as owner, action_order as place, definer as account,
  concat(action_timing, ' ', event_manipulation) as moment from information_schema.triggers where trigger_schema not in ${OF_SERVER}`;
const DATABASES = `select schema_name as db, default_collation_name as name from information_schema.schemata where schema_name not in ${OF_SERVER}`;
/** A line of SHOW CREATE TABLE for a secondary index or a constraint. */
const PART = /^ {2}(?:(\w+ )?KEY|(CONSTRAINT)) (`(?:[^`]|``)+`) (FOREIGN KEY)?/;

/** Definitions are read and run in a new session, since their text depends on its mode and its database. */
export async function inPlainSession<Result>(url: URL, work: (query: Query) => Promise<Result>): Promise<Result> {
  const { query, close } = await connectTo(serverOf(url));
  try {
    await query(
      `set sql_mode = '', sql_quote_show_create = 1, foreign_key_checks = 0, lock_wait_timeout = ${LOCK_TIMEOUT_SECONDS}`,
    );
    return await work(query);
  } finally {
    await close();
  }
}

const definitionOf = (kind: string, database: string, name: string, create: readonly string[]): Definition => ({
  name: `${kind} ${database}.${name}`,
  database,
  rank: kinds.indexOf(kind),
  create,
  drop: [`drop ${kind} ${quoted(name)}`],
  isDeparsed: true,
});

function partsOf(database: string, table: string, text: string): readonly Definition[] {
  const [head, ...lines] = text.split('\n');
  const end = lines.findIndex((line) => line.startsWith(')'));
  const items = lines.slice(0, end).map((line) => line.replace(/,$/, ''));
  // A column with AUTO_INCREMENT cannot exist without a key.
  const counter = /^ {2}(`[^`]+`) .* AUTO_INCREMENT/m.exec(text)?.[1];
  const key = items.find((line) => line.includes(` (${counter}`));
  const parts = items.filter((line) => PART.test(line) && line !== key);
  const options = lines
    .slice(end)
    .join('\n')
    .replace(/ AUTO_INCREMENT=\d+/, '');
  const whole = definitionOf('table', database, table, [
    `${head}${items.filter((line) => !parts.includes(line))}${options}`,
  ]);
  return [
    whole,
    ...parts.map((line) => {
      const [, type, isConstraint, name = '', foreignKey] = PART.exec(line)!;
      const kind = isConstraint ? 'constraint' : 'index';
      return {
        ...definitionOf(kind, database, `${table}.${name.slice(1, -1)}`, [`alter table ${quoted(table)} add ${line}`]),
        drop: [`alter table ${quoted(table)} drop ${foreignKey ?? kind} ${name}`],
        ...((isConstraint || type === 'UNIQUE ') && { constrains: whole.name }),
      };
    }),
  ];
}

export async function readSchema(query: Query): Promise<SchemaReading & { readonly sequences: readonly string[] }> {
  async function show(kind: string, db: string, name: string) {
    const row = (await query(`show create ${kind} ${quoted(db)}.${quoted(name)}`))[0]!;
    const [, text] = Object.entries(row).find(([column]) => /^(Create |SQL Original)/.test(column))!;
    return { text: String(text), mode: `set sql_mode = '${row.sql_mode ?? ''}'` };
  }
  const definitions = (await query(DATABASES)).map(
    ({ db, name }): Definition => ({
      name: `database ${db}`,
      rank: 0,
      create: [`create database if not exists ${quoted(db)}`, `alter database ${quoted(db)} collate ${quoted(name)}`],
      drop: [],
    }),
  );
  const tables = await query(TABLES);
  // A server without grant tables refuses to list events.
  for (const { kind, db, name, engine } of [
    ...tables,
    ...(await query(ROUTINES)),
    ...(await query(EVENTS).catch(() => [])),
  ]) {
    if (isRemote(engine)) definitions.push(definitionOf(kind, db, name, []));
    else {
      const { text, mode } = await show(kind, db, name);
      definitions.push(...(kind === 'table' ? partsOf(db, name, text) : [definitionOf(kind, db, name, [mode, text])]));
    }
  }
  for (const { db, name, owner, place, moment, account } of await query(TRIGGERS)) {
    const { text, mode } = await show('trigger', db, name);
    const definer = account
      .split(/@(?=[^@]*$)/)
      .map(quoted)
      .join('@');
    const create = `create definer = ${definer} trigger ${quoted(name)} ${moment} on ${quoted(owner)} for each row ${bodyOf(text)}`;
    definitions.push({
      ...definitionOf('trigger', db, name, [mode, create]),
      rank: kinds.length + Number(place),
      constrains: `table ${db}.${owner}`,
    });
  }
  return {
    definitions,
    sequences: tables.flatMap(({ kind, db, name }) => (kind === 'sequence' ? `${quoted(db)}.${quoted(name)}` : [])),
    leftOut: tables.flatMap(({ db, name, type, engine }) => {
      if (isRemote(engine))
        return {
          what: `the ${engine} table ${db}.${name}`,
          why: 'it is not rewound, since its rows lie outside the server',
        };
      return type === 'SYSTEM VERSIONED'
        ? { what: `the history of the table ${db}.${name}`, why: 'a rewind restores only its current rows' }
        : [];
    }),
  };
}
