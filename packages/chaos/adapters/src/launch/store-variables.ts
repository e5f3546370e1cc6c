import { userInfo } from 'node:os';
import type { OwnStore, StoreProtocol } from '../contract.ts';
import { quietly } from '../quietly.ts';

type Variables = Readonly<Record<string, string>>;

/** Tests may drop the database of their URL, or refuse one without this ending. */
const DATABASE = 'app_test';

const kinds: Readonly<Record<StoreProtocol, { scheme: string; schemes: RegExp; names: readonly string[] }>> = {
  postgres: { scheme: 'postgresql', schemes: /^(postgres(ql)?|postgis|pg?sql)(\+\w+)?$/, names: ['DATABASE_URL'] },
  mysql: { scheme: 'mysql', schemes: /^(mysql2?|mariadb)(\+\w+)?$/, names: ['DATABASE_URL'] },
  mongodb: { scheme: 'mongodb', schemes: /^mongodb$/, names: ['DATABASE_URL', 'MONGODB_URL', 'MONGODB_URI'] },
  redis: { scheme: 'redis', schemes: /^(redis|valkey)$/, names: ['REDIS_URL'] },
};

/**
 * Leads each variable with the URL of a store to the run's own, since no adapter reaches a native client such as Prisma's.
 * The driver and the name of the database stay, and so does a role of PostgreSQL. `user` is a role that has to exist beforehand.
 */
export function storeVariables(given: Variables, stores: readonly OwnStore[]) {
  const addressOf = (store: OwnStore, scheme: string, path?: string, query = '', role?: string) => {
    const database = path || (store.protocol === 'redis' ? '0' : DATABASE);
    const user = role ?? store.user;
    return {
      store,
      user: role,
      database,
      url: `${scheme}://${user && `${user}@`}127.0.0.1:${store.proxiedPort}/${database}${query}`,
    };
  };
  const found = Object.entries(given).flatMap(([name, value]) => {
    const [, written = '', path] = /^([\w+]+):\/\/(?:.*@)?[^/?]*(?:\/([\w.-]+)(?=\?|$))?/.exec(value) ?? [];
    const scheme = written.replace(/(?<=^redis|^valkey)s$|\+srv$/, '');
    const store = stores.find(({ protocol }) => kinds[protocol].schemes.test(scheme));
    const [schema] = /(?<=[?&])schema=[\w-]+/.exec(value) ?? [];
    const role = store?.protocol === 'postgres' ? /^[\w+]+:\/\/([\w.-]+)(?::.*)?@/.exec(value)?.[1] : undefined;
    return store ? [[name, addressOf(store, scheme, path, schema && `?${schema}`, role)] as const] : [];
  });
  // Tests that know the server's own superuser may create the other roles themselves.
  const hasSuperuser = found.some(([, { store, user }]) => user === store.user);
  const named = found.map(
    ([name, address]) => [name, hasSuperuser ? { ...address, user: undefined } : address] as const,
  );
  const usual = stores
    .toSorted((one, other) => Number(one.protocol === 'mongodb') - Number(other.protocol === 'mongodb'))
    .flatMap((store) =>
      kinds[store.protocol].names.map((name) => [name, addressOf(store, kinds[store.protocol].scheme)] as const),
    );
  return new Map([...usual.reverse(), ...named]);
}

/** The logins of `psql` and `createdb`, where their arguments name no role. */
export const defaultLoginsOf = (given: Variables, stores: readonly OwnStore[]) =>
  stores
    .filter(({ protocol }) => protocol === 'postgres')
    .map(({ name }) => ({ store: name, user: defaultRoleOf(given) }));

/** A container may run as a user without a name. */
const defaultRoleOf = (given: Variables): string | undefined => given.PGUSER || quietly(() => userInfo().username);

/** For `psql`, `createdb`, `mysql` and their like, where their arguments name no server. */
export const variablesOfClients = (stores: readonly OwnStore[]): Variables =>
  Object.assign(
    {},
    ...stores.toReversed().map(({ protocol, proxiedPort }) => {
      if (protocol === 'mysql') return { MYSQL_HOST: '127.0.0.1', MYSQL_TCP_PORT: `${proxiedPort}` };
      return (
        protocol === 'postgres' && {
          PGHOST: '127.0.0.1',
          PGHOSTADDR: '127.0.0.1',
          PGPORT: `${proxiedPort}`,
          PGSSLMODE: 'disable',
        }
      );
    }),
  );
