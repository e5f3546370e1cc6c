import type { Protocol } from '../protocol.ts';
import { decoder, whileStarting } from './decoder.ts';

export const mysql: Protocol = {
  title: 'MySQL',
  traits: { hasTransactions: true, effect: 'stores', usuallyCaches: false, keepsSnapshot: true },
  schemes: { mysql: { jdbc: 'mysql' }, mariadb: { jdbc: 'mariadb' } },
  port: 3_306,
  speaksFirst: 'dependency',
  // A short packet with sequence number 0, protocol 10, and the first digit of the server's version.
  detects: (first) => /^..0000000a3\d/.test(first.toString('hex', 0, 6)),
  decoder,
  whileStarting,
  images: {
    named: /^(mysql|mariadb)/,
    logins({ variable }, ofCaller) {
      const either = (name: string) => variable(`MARIADB_${name}`, `MYSQL_${name}`);
      const database = either('DATABASE');
      const root = { user: 'root', password: either('ROOT_PASSWORD'), database };
      return [root, { user: either('USER'), password: either('PASSWORD'), database }, ofCaller];
    },
  },
};
