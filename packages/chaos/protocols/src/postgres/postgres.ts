import type { Protocol } from '../protocol.ts';
import { decoder, whileStarting } from './decoder.ts';

export const postgres: Protocol = {
  title: 'PostgreSQL',
  traits: { hasTransactions: true, effect: 'stores', usuallyCaches: false, offersRowLocks: true, isStandardSql: true },
  schemes: { postgres: { jdbc: 'postgresql' }, postgresql: { jdbc: 'postgresql' } },
  port: 5_432,
  speaksFirst: 'caller',
  // A length, and then version 3 or the code of a special request.
  detects: (first) => /^0000.{4}(000300|04d216)/.test(first.toString('hex', 0, 8)),
  decoder,
  whileStarting,
  images: {
    named: /^(postgres|postgis|pgvector|timescaledb)/,
    logins({ variable }, ofCaller) {
      const user = variable('POSTGRES_USER', 'POSTGRESQL_USERNAME') ?? 'postgres';
      const password = variable('POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD');
      const own = { user, password, database: variable('POSTGRES_DB', 'POSTGRESQL_DATABASE') ?? user };
      return password ? [own] : [ofCaller, own];
    },
  },
};
