import type { Client } from 'pg';
import type { Definition } from '../state/definitions.ts';
import { LOCK_TIMEOUT_SECONDS } from '../state/rewinder.ts';
import { inTransaction } from './databases.ts';

/** Without a path, the server qualifies every name. */
const BEGIN = `begin isolation level repeatable read, read only; set local search_path = ''; set local jit = off;
  set local lock_timeout = '${LOCK_TIMEOUT_SECONDS}s'`;

/** The fields are SQL over the row `o` of the catalogue, and its type and identity in `i`. */
interface Kind {
  readonly catalogue: string;
  readonly join?: string;
  readonly where?: string;
  readonly name?: string;
  /** Lists of statements, in which NULL stands for none. */
  readonly create: string;
  readonly drop?: string;
  /** The oid of a table. */
  readonly constrains?: string;
  readonly isDeparsed?: string;
}

const role = (id: string) => `case ${id} when 0 then 'public' else ${id}::regrole::text end`;
const collation = (id: string) =>
  `(select format(' collate %s.%I', collnamespace::regnamespace, collname) from pg_collation where oid = ${id} and collname <> 'default')`;
const OPTIONS = `' with (' || array_to_string(reloptions, ', ') || ')'`;
const UNLOGGED = `case relpersistence when 'u' then 'unlogged ' end`;
const SEQUENCE = `format('increment %s minvalue %s maxvalue %s start %s cache %s %s', seqincrement, seqmin, seqmax, seqstart, seqcache,
  case when seqcycle then 'cycle' end)`;
const PARENTS = `(select string_agg(inhparent::regclass::text, ', ' order by inhseqno) from pg_inherits where inhrelid = o.oid)`;
const columns = (
  relation: string,
) => `(select string_agg(concat(quote_ident(attname), ' ', format_type(atttypid, atttypmod),
    ${collation('attcollation')}, case when attnotnull then ' not null' end,
    case when attgenerated <> '' then (select format(' generated always as (%s) %s', pg_get_expr(adbin, adrelid),
      case attgenerated when 's' then 'stored' end) from pg_attrdef where adrelid = attrelid and adnum = attnum) end,
    case when attidentity <> '' then (select format(' generated %s as identity (sequence name %s %s)',
      case attidentity when 'a' then 'always' else 'by default' end, seqrelid::regclass, ${SEQUENCE})
      from pg_sequence where seqrelid = pg_get_serial_sequence(attrelid::regclass::text, attname)::regclass) end), ', ' order by attnum)
  from pg_attribute where attrelid = ${relation} and attnum > 0 and not attisdropped)`;
const firing = (table: string, state: string, name: string) => `'alter table ' || ${table}::regclass ||
  case ${state} when 'D' then ' disable ' when 'R' then ' enable replica ' when 'A' then ' enable always ' end || i.type || ' ' || quote_ident(${name})`;

function privileges(catalogue: string, word: string, prefix: string, where = 'true'): Kind {
  const [owner, list] = [`${prefix}owner`, `${prefix}acl`];
  const each = (statement: string) =>
    `(select string_agg(distinct ${statement}, '; ') from aclexplode(${list}) where grantee <> ${owner})`;
  return {
    catalogue,
    where: `${where} and (${list} <> acldefault('${{ rel: 'r', nsp: 'n', pro: 'f' }[prefix]}', ${owner}) or pg_get_userbyid(${owner}) <> current_user)`,
    name: `'access to the ' || i.type || ' ' || i.identity`,
    create: `format('alter ${word} %s owner to %s', i.identity, ${owner}::regrole),
      case when ${list} is not null and '${word}' = 'routine' then format('revoke all on routine %s from public', i.identity) end,
      ${each(`format('grant %s on ${word} %s to %s %s', privilege_type, i.identity, ${role('grantee')}, case when is_grantable then 'with grant option' end)`)}`,
    drop: each(`format('revoke all on ${word} %s from %s cascade', i.identity, ${role('grantee')})`),
  };
}

const constraints = (where: string): Kind => ({
  catalogue: 'pg_constraint',
  where: `conrelid <> 0 and conislocal and ${where}`,
  // The name of an index is unique in its schema, and follows a table that is renamed.
  name: `'constraint ' || case when contype in ('c', 'f') then i.identity else conindid::regclass::text end`,
  create: `format('alter table %s add constraint %I %s', conrelid::regclass, conname, pg_get_constraintdef(o.oid))`,
  drop: `format('alter table %s drop constraint %I cascade', conrelid::regclass, conname)`,
  constrains: 'conrelid',
  isDeparsed: 'true',
});

/** In the order of their creation. */
const kinds: readonly Kind[] = [
  { catalogue: 'pg_namespace', where: `nspname !~ '^pg_'`, create: `'create schema if not exists ' || i.identity` },
  {
    catalogue: 'pg_extension',
    create: `format('create extension %I schema %s version %L', extname, extnamespace::regnamespace, extversion)`,
  },
  {
    catalogue: 'pg_type',
    create: `case typtype when 'e' then format('create type %s as enum (%s)', i.identity,
        (select string_agg(quote_literal(enumlabel), ', ' order by enumsortorder) from pg_enum where enumtypid = o.oid))
      when 'c' then format('create type %s as (%s)', i.identity, ${columns('typrelid')})
      when 'd' then concat('create domain ', i.identity, ' ', format_type(typbasetype, typtypmod), ${collation('typcollation')},
        ' default ' || pg_get_expr(typdefaultbin, 0), case when typnotnull then ' not null' end,
        (select string_agg(format(' constraint %I %s', conname, pg_get_constraintdef(oid)), '' order by conname)
          from pg_constraint where contypid = o.oid and contype = 'c')) end`,
    isDeparsed: `typtype = 'd'`,
  },
  { catalogue: 'pg_proc', create: `case when prokind <> 'a' then pg_get_functiondef(o.oid) end`, isDeparsed: 'true' },
  {
    catalogue: 'pg_class',
    join: 'join pg_sequence on seqrelid = o.oid',
    create: `format('create %ssequence %s as %s %s', ${UNLOGGED}, i.identity, seqtypid::regtype, ${SEQUENCE})`,
  },
  {
    catalogue: 'pg_class',
    where: `relkind in ('r', 'p')`,
    create: `concat('create ', ${UNLOGGED}, 'table ', i.identity,
        case when relispartition then format(' partition of %s %s', ${PARENTS}, pg_get_expr(relpartbound, o.oid))
          else concat(' (', ${columns('o.oid')}, ')', ' inherits (' || ${PARENTS} || ')') end,
        ' partition by ' || pg_get_partkeydef(o.oid), (select ' using ' || quote_ident(amname) from pg_am where oid = relam), ${OPTIONS}),
      case when relrowsecurity then format('alter table %s enable row level security', i.identity) end,
      case when relforcerowsecurity then format('alter table %s force row level security', i.identity) end,
      case relreplident when 'f' then format('alter table %s replica identity full', i.identity) end`,
    isDeparsed: `exists (select from pg_attribute where attrelid = o.oid and attgenerated <> '')`,
  },
  {
    catalogue: 'pg_class',
    where: `relkind in ('v', 'm')`,
    create: `concat('create ', i.type, ' ', i.identity, ${OPTIONS}, ' as ', rtrim(pg_get_viewdef(o.oid), ';'), case relkind when 'm' then ' with no data' end)`,
    isDeparsed: 'true',
  },
  {
    catalogue: 'pg_class',
    where: `relkind = 'm' and relispopulated`,
    name: `'content of ' || i.identity`,
    create: `'refresh materialized view ' || i.identity`,
    drop: 'null',
  },
  privileges('pg_namespace', 'schema', 'nsp', `nspname !~ '^pg_'`),
  privileges('pg_proc', 'routine', 'pro'),
  privileges('pg_class', 'table', 'rel', `relkind in ('r', 'p', 'v', 'm', 'S')`),
  {
    catalogue: 'pg_class',
    join: 'join pg_attribute on attrelid = o.oid and not attisdropped and attacl is not null cross join aclexplode(attacl)',
    name: `format('privilege %s of %s on %s.%I', privilege_type, ${role('grantee')}, i.identity, attname)`,
    create: `format('grant %s (%I) on %s to %s', privilege_type, attname, i.identity, ${role('grantee')})`,
    drop: 'null',
  },
  {
    catalogue: 'pg_class',
    join: `join pg_depend on classid = o.tableoid and objid = o.oid and deptype = 'a' join pg_attribute on attrelid = refobjid and attnum = refobjsubid`,
    where: `relkind = 'S'`,
    name: `'column of the sequence ' || i.identity`,
    create: `format('alter sequence %s owned by %s.%I', i.identity, attrelid::regclass, attname)`,
    drop: 'null',
  },
  {
    catalogue: 'pg_attrdef',
    join: `join pg_attribute on attrelid = adrelid and attnum = adnum and attgenerated = ''`,
    create: `format('alter table only %s alter %I set default %s', adrelid::regclass, attname, pg_get_expr(adbin, adrelid))`,
    drop: `format('alter table only %s alter %I drop default', adrelid::regclass, attname)`,
    constrains: 'adrelid',
    isDeparsed: 'true',
  },
  constraints(`contype in ('p', 'u', 'x', 'c')`),
  {
    catalogue: 'pg_class',
    join: 'join pg_index on indexrelid = o.oid and indisvalid',
    create: `replace(pg_get_indexdef(o.oid), ' ON ONLY ', ' ON ')`,
    constrains: 'case when indisunique then indrelid end',
    isDeparsed: 'true',
  },
  constraints(`contype = 'f'`),
  {
    catalogue: 'pg_trigger',
    where: 'not tgisinternal',
    create: `pg_get_triggerdef(o.oid), ${firing('tgrelid', 'tgenabled', 'tgname')}`,
    constrains: 'tgrelid',
    isDeparsed: 'true',
  },
  {
    catalogue: 'pg_rewrite',
    create: `pg_get_ruledef(o.oid), ${firing('ev_class', 'ev_enabled', 'rulename')}`,
    constrains: 'ev_class',
    isDeparsed: 'true',
  },
  {
    catalogue: 'pg_policy',
    create: `concat('create policy ', i.identity, case when not polpermissive then ' as restrictive' end, ' for ',
      case polcmd when 'r' then 'select' when 'a' then 'insert' when 'w' then 'update' when 'd' then 'delete' else 'all' end,
      ' to ', (select string_agg(${role('id')}, ', ') from unnest(polroles) id),
      ' using (' || pg_get_expr(polqual, polrelid) || ')', ' with check (' || pg_get_expr(polwithcheck, polrelid) || ')')`,
    constrains: 'polrelid',
    isDeparsed: 'true',
  },
  // A rewind only notices the loss of these.
  { catalogue: 'pg_class', where: `relkind = 'f'`, create: 'null' },
  ...[
    'cast',
    'collation',
    'event_trigger',
    'opclass',
    'operator',
    'publication',
    'publication_rel',
    'ts_config',
    'ts_dict',
  ].map((name) => ({ catalogue: `pg_${name}`, create: 'null' })),
];

/** Objects of users have ids from 16384 on, but for the first schema `public`. A part of another object or of an extension comes with that. */
const selectOf = (kind: Kind, place: number): string => `select ${place + 1} as rank,
  (${kind.name ?? `i.type || ' ' || i.identity`}) collate "C" as name, array_remove(array[${kind.create}]::text[], null) collate "C" as create,
  array_remove(array[${kind.drop ?? `format('drop %s %s cascade', i.type, i.identity)`}]::text[], null) collate "C" as drop,
  'table ' || (${kind.constrains ?? 'null'})::regclass as constrains, ${kind.isDeparsed ?? 'false'} as "isDeparsed"
  from ${kind.catalogue} o ${kind.join ?? ''} cross join pg_identify_object(o.tableoid, o.oid, 0) i
  where (o.oid >= 16384 ${kind.catalogue === 'pg_namespace' ? 'or o.oid = 2200' : ''}) and ${kind.where ?? 'true'}
    and i.identity !~ '(^| )pg_(temp|toast)\\w*\\.' and not exists (select from pg_depend d
      where d.classid = o.tableoid and d.objid = o.oid and d.objsubid = 0 and d.deptype in ('e', 'i', 'P'))`;
const OBJECTS = kinds.map(selectOf).join(' union all ');

/** The columns for the locale differ between versions. The values of a list are quoted already. */
const DATABASE = `select concat(format('create database %I template template0 encoding %L lc_collate %L lc_ctype %L',
      datname, pg_encoding_to_char(encoding), datcollate, datctype),
    case j->>'datlocprovider' when 'c' then ' locale_provider libc' when 'b' then format(' locale_provider builtin builtin_locale %L', j->>'datlocale')
      when 'i' then format(' locale_provider icu icu_locale %L', coalesce(j->>'datlocale', j->>'daticulocale')) end) as create,
  array[format('alter database %I owner to %s', datname, datdba::regrole), format('alter database %I reset all', datname)] ||
    array(select format('alter %s database %I set %s = %s', 'role ' || nullif(setrole, 0)::regrole || ' in', datname, key,
        case when key = 'search_path' and value <> '""' then value else quote_literal(case value when '""' then '' else value end) end)
      from pg_db_role_setting, unnest(setconfig) line, split_part(line, '=', 1) key, substr(line, length(key) + 2) value
      where setdatabase = d.oid order by 1) as settings
  from pg_database d, to_jsonb(d) j where datname = current_database()`;

/** The rows whose change may change a definition, beside those of tables, columns and schemas. */
export const DEFINING = [
  ...[...new Set(kinds.map(({ catalogue }) => catalogue)), 'pg_enum']
    .filter((catalogue) => !['pg_class', 'pg_namespace'].includes(catalogue))
    .map((catalogue) => `${catalogue} where oid >= 16384`),
  'pg_index where not indisvalid',
  'pg_sequence',
  'pg_database where datname = current_database()',
  'pg_db_role_setting',
];

/** @param suffix tells the names of this database from those of others */
export const definitionsOf = (client: Client, database: string, suffix: string): Promise<readonly Definition[]> =>
  inTransaction(client, BEGIN, async () => {
    const [{ create, settings }] = (await client.query(DATABASE)).rows;
    const { rows } = await client.query({ name: 'definitions', text: OBJECTS });
    return [
      { name: `database ${database}`, rank: -1, create: [create], drop: [] },
      { name: `configuration of the database ${database}`, rank: 0, create: settings, drop: [] },
      ...rows.map(({ name, constrains, ...rest }) => ({
        name: name + suffix,
        database,
        ...rest,
        ...(constrains && { constrains: constrains + suffix }),
      })),
    ];
  });
