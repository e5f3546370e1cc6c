import { parse } from 'dotenv';
import type { Project } from './project.ts';
import { type Marked, marked } from './proposal.ts';
import { type Server, serverOf, servers } from './servers.ts';

export const exampleFileOf = (project: Project): string | undefined =>
  project.files(/^(\.?env[._-](example|sample|template|dist)|\.?(example|sample)\.env)$/)[0];

const MOST_SOURCES = 2_000;

/** The traits of a variable's value. The value itself may be a secret, and is dropped. */
export interface Variable {
  readonly name: string;
  /** The server that its URL or its whole value names. */
  readonly server: Server | undefined;
  /** A URL's scheme with its driver, such as `postgresql+asyncpg`; empty for other values. */
  readonly scheme: string;
  readonly hasExample: boolean;
  readonly isRemote: boolean;
  /** Of a remote HTTP URL in the example file. */
  readonly webHost: string | undefined;
}

/** `process.env.A`; `getenv("A", "default")` and its like; a tag of a Go struct; a usual name in quotes. */
const readings = [
  /\benv\.([A-Z][A-Z\d_]+)\b/g,
  /(?:[eE]nv|ENV|config)[\w.<>]{0,20}[([:]\s*["']([A-Z][A-Z\d_]+)["'](?:, (?:default=)?["']([^"'\n]*))?/g,
  /mapstructure:"([A-Z][A-Z\d_]+)"/g,
  /["'](DATABASE_URL|REDIS_URL|LISTEN_ADDR|PORT)["']/g,
];
/** Of Pydantic. */
const settingsField = /^ {4}(\w+): [^=\n]+(?:= ["']([^"'\n]*))?/gm;

/** The variables that the project's `.env` files set, or that its sources read. */
export function variablesOf(project: Project, sources: RegExp | undefined): readonly Variable[] {
  const values = new Map<string, string>();
  for (const path of sources === undefined ? [] : project.files(sources).slice(0, MOST_SOURCES)) {
    const text = project.text(path);
    for (const reading of text.includes('(BaseSettings)') ? [...readings, settingsField] : readings) {
      for (const [, name = '', value = ''] of text.matchAll(reading))
        values.set(name.toUpperCase(), values.get(name.toUpperCase()) || value);
    }
    if (/dj_database_url|env\.db(_url)?\(\)/.test(text) && !values.has('DATABASE_URL')) values.set('DATABASE_URL', '');
  }
  const examples = parse(project.text(exampleFileOf(project) ?? ''));
  for (const [name, value] of Object.entries({ ...parse(project.text('app.env', '.env')), ...examples }))
    values.set(name, value);
  return [...values]
    .filter(([name]) => /^\w+$/.test(name) && !/(^|_)(TEST|SHADOW)(_|$)/.test(name))
    .map(([name, value]) => {
      const [, scheme = '', product] = /^((?:jdbc:)?([a-z\d]+)(?:\+\w+)?):\/\//.exec(value) ?? [];
      const isRemote = /^\w+:\/\/([^/]*@)?(?!127\.|0\.|(\w+\.)?example\.)[\w-]+\./.test(examples[name] ?? '');
      const server = serverOf(product ?? (kindOfDatabase.test(name) ? value.replace(/.*\./, '') : ''));
      return {
        name,
        scheme,
        server,
        hasExample: Boolean(examples[name]),
        isRemote,
        webHost: isRemote ? webHost.exec(examples[name]!)?.[1]?.toLowerCase() : undefined,
      };
    });
}

const webHost = /^https?:\/\/(?:[^/]*@)?([\w-]{1,63}(?:\.[\w-]{1,63}){1,9}(?::[1-9]\d{0,3})?)(?:[/?]|$)/;
const kindOfDatabase = /^DB$|(^|_)(DB|DATABASE)_(TYPE|DIALECT|DRIVER|CLIENT|CONNECTION|ADAPTER|ENGINE)$/;
const anyDatabase = /(^|_)(DB|DATABASE|SQL|DATASOURCE)_|^(?=DSN$)/;

/** The variables that lead to one of the used servers, with their placeholders. */
export function addressesOf(
  server: Server,
  used: readonly Server[],
  variables: readonly Variable[],
  url: string,
): Readonly<Record<string, string | Marked<string>>> {
  const { service, preset } = server;
  const [host, port] = [`{${service}.host}`, `{${service}.port}`];
  const firstOf = (...names: string[]) => names.find((name) => used.some((one) => one.service === name));
  const isDatabase = service === firstOf('db', 'mongo');
  const account = service === 'rabbit' ? 'guest' : '';
  const parts: readonly (readonly [RegExp, string])[] = [
    [/^(\w+_)?(UR[LI]|DSN|CONN(ECTION)?_STRING)$|^SOURCE$/, url],
    [/^(HOST(NAME)?|SERVER)$/, host],
    [/^PORT$/, port],
    [/^ADDR(ESS)?$/, `${host}:${port}`],
    [/^USER(_?NAME)?$/, service === 'db' ? '{db.user}' : account],
    // PostgreSQL's preset asks for none, and many applications refuse an empty one.
    [/^PASS(WORD|WD)?$/, preset === 'postgres' ? 'not-checked' : account],
    [/^(NAME|DB(_?NAME)?|DATABASE)$/, ['db', 'mongo'].includes(service) ? `{${service}.name}` : '0'],
    [/^SSL_?MODE$/, 'disable'],
  ];

  function valueFor({ name, scheme, server: named }: Variable): string | Marked<string> | undefined {
    if (named === server && scheme !== '') {
      if (scheme.startsWith('jdbc:')) return `{${service}.jdbc}`;
      if (service === 'db' && scheme.includes('+')) return urlWith(scheme);
      return url.includes('+') ? `{${service}}` : url;
    }
    if (/BROKER_URL$/.test(name)) return !named && service === firstOf('rabbit', 'redis') ? url : undefined;
    if (kindOfDatabase.test(name))
      return isDatabase && named !== server ? marked(preset, `check that your code calls it "${preset}"`) : undefined;
    const isOfAnother =
      (named !== undefined && named.service !== service) || servers.some((one) => one.variables.test(name));
    const prefix = server.variables.exec(name) ?? (isDatabase && !isOfAnother ? anyDatabase.exec(name) : null);
    return parts.find(([part]) => prefix && part.test(name.slice(prefix.index + prefix[0].length)))?.[1];
  }
  return Object.fromEntries(variables.map((one) => [one.name, valueFor(one)]).filter(([, text]) => text !== undefined));
}

export const urlWith = (scheme: string): string => `${scheme}://{db.user}@{db.host}:{db.port}/{db.name}`;

/** The variables of the server itself: its address, and the keys that it signs with. */
export const ownValuesOf = (variables: readonly Variable[]): Readonly<Record<string, string>> =>
  Object.fromEntries(
    variables.flatMap(({ name, scheme, hasExample }) => {
      const part = name.replace(/^((APP|API|HTTP|SERVER|WEB|LISTEN|BIND|DJANGO)_)+/, '');
      if (part === 'PORT') return [[name, '{port}']];
      if (/^(HOST|ALLOWED_HOSTS)$/.test(part) && scheme === '') return [[name, '{host}']];
      if (/^(ADDR(ESS)?|LISTEN)$/.test(part)) return [[name, '{address}']];
      const isKey = /^((JWT|SESSION|COOKIE|AUTH|TOKEN)_)?SECRET(_KEY(_BASE)?)?$/.test(part);
      return isKey && !hasExample ? [[name, 'only-for-chaos-tests-0123456789ab']] : [];
    }),
  );
