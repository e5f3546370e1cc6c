import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { unescape as unescapeUrl } from 'node:querystring';
import type { Service } from '@qflow/core';
import { protocolNamed, protocols } from '@qflow/protocols';
import type { Model, ModelService } from './model.ts';

/** The protocol of a service and its usual port, by the URL of a caller or else by the image. */
export function protocolOf(
  url: string | undefined,
  image: string | undefined,
): { protocol?: NonNullable<Service['protocol']>; port?: number } {
  if (url?.startsWith('http://')) return { protocol: 'http' };
  const store = protocols.find(({ images }) => images?.named.test(url ?? image?.split('/').at(-1) ?? ''));
  return store === undefined ? {} : { protocol: store.name, port: store.port };
}

/**
 * A URL with the credentials of a store. The account that its image creates goes first, since it may read every table.
 * @param reached the URL of a caller, with the address at which this machine reaches the store
 */
export function storeUrl(protocol: string, reached: string, service: ModelService, model: Model): string {
  const { host, username, password: secret, pathname, searchParams } = new URL(reached);
  const ofCaller = {
    user: searchParams.get('user') ?? unescapeUrl(username),
    password: searchParams.get('password') ?? unescapeUrl(secret),
    database: unescapeUrl(pathname.slice(1)),
  };
  const variable = (...names: readonly string[]) => names.map((name) => variableOf(name, service, model)).find(Boolean);
  const logins = protocolNamed(protocol)?.images?.logins({ variable, command: service.command ?? [] }, ofCaller) ?? [];
  const {
    user = '',
    password = '',
    database = '',
  } = logins.find((one) => one.password) ?? logins.find((one) => one.user) ?? ofCaller;
  const [name, word, path] = [user, password, ofCaller.database || database].map(encodeURIComponent);
  return `${protocol}://${name}:${word}@${host}/${path}`;
}

/** The official images also take `NAME_FILE`, with the path of a secret. */
function variableOf(name: string, { environment = {}, secrets = [] }: ModelService, model: Model): string | undefined {
  const path = environment[`${name}_FILE`];
  const mounted = secrets.find(({ source, target = source }) => posix.resolve('/run/secrets', target) === path);
  const { file, environment: from } = (mounted && model.secrets?.[mounted.source]) ?? {};
  if (file !== undefined) return readFileSync(file, 'utf8').trimEnd();
  return from === undefined ? environment[name]?.replaceAll('$$', '$') : process.env[from];
}
