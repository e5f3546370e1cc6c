import { hookJoining } from './joining.ts';
import { hookKnex } from './knex.ts';
import { hookPg } from './pg.ts';
import { hookPoolOfTest } from './pg-pool.ts';
import { hookSequelize } from './sequelize.ts';
import { hookSlonik } from './slonik.ts';
import { hookTypeorm } from './typeorm.ts';

/** For tests that run inside a transaction, and roll it back. `sharing.ts` has the idea. */
export function hookTransactions(): void {
  hookPg();
  hookPoolOfTest();
  hookJoining();
  hookKnex();
  hookSequelize();
  hookSlonik();
  hookTypeorm();
}
