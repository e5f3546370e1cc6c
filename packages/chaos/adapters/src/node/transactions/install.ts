// This folder serves tests that run inside a transaction, and roll it back. Such a test inserts a card after BEGIN, where no other
// connection sees it. So a pause commits that transaction, and gives each request its own connection. sharing.ts has the mechanism.
import { hookJoining } from './joining.ts';
import { hookKnex } from './knex.ts';
import { hookPg } from './pg.ts';
import { hookPoolOfTest } from './pg-pool.ts';
import { hookSequelize } from './sequelize.ts';
import { hookSlonik } from './slonik.ts';
import { hookTypeorm } from './typeorm.ts';

export function hookTransactions(): void {
  hookPg();
  hookPoolOfTest();
  hookJoining();
  hookKnex();
  hookSequelize();
  hookSlonik();
  hookTypeorm();
}
