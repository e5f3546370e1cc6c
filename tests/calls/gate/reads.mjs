// Reads of several calls.
import { BUG, balanceTable, send, sql, transaction } from './shared.mjs';

/** With BUG the two balances of a sum come from two snapshots. */
export const twoSnapshots = {
  tables: [balanceTable('pots')],
  routes: {
    'POST /moves': () => sql('update pots set cents = cents + case id when 101 then -30 else 30 end').then(() => [200]),
    'GET /sum': () =>
      transaction(async (query) => {
        if (!BUG) await query('set transaction isolation level repeatable read');
        let sum = 0;
        for (const id of [101, 102]) sum += (await query('select cents from pots where id = $1', id))[0].cents;
        return [200, { sum }];
      }),
  },
  traffic: () => send('POST /moves').then(() => send('GET /sum')),
};

const shared = {};

/** With BUG a read keeps its result in a shared variable until its commit. */
export const sharedResult = {
  tables: [balanceTable('cards')],
  routes: {
    'POST /cards/*/load': (_, id) => sql('update cards set cents = cents + 7 where id = $1', id).then(() => [200]),
    async 'GET /cards/*'(_, id) {
      const result = BUG ? shared : {};
      await transaction(async (query) =>
        Object.assign(result, ...(await query('select cents from cards where id = $1', id))),
      );
      return [200, { id, ...result }];
    },
  },
  async traffic() {
    for (const line of ['POST /cards/101/load', 'GET /cards/101', 'GET /cards/102']) await send(line);
  },
};
