import { onLoad } from '../hooks/commonjs.ts';
import { noteCallers } from './callers.ts';
import { withKnownBoundaries } from './hidden.ts';
import { beforeSharing, openTransactions, perRequest } from './sharing.ts';

/** The query runner that has begun a transaction of the test. */
const runners = new WeakMap<object, object>();

/** `save` begins no transaction on a query runner that has one. So each request of a case finds that runner without any. */
export function hookTypeorm(): void {
  beforeSharing((transaction) => {
    const runner = runners.get(transaction);
    if (runner === undefined) return;
    perRequest(runner, 'isTransactionActive', (isInTransaction) => isInTransaction, 'transaction');
    perRequest(runner, 'transactionDepth', Number, 'transaction');
  });
  onLoad(/^typeorm\/driver\/postgres\/PostgresQueryRunner\.js$/, ({ exports }, { wrap }) =>
    wrap(exports.PostgresQueryRunner?.prototype, 'startTransaction', async (start, args, runner) => {
      noteCallers();
      await start(...args);
      const transaction = openTransactions.get(runner.databaseConnection);
      if (transaction === undefined) return;
      runners.set(transaction, runner);
      withKnownBoundaries.add(runner.databaseConnection);
    }),
  );
}
