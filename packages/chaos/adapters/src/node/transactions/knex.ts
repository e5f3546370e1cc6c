import { onLoad } from '../hooks/commonjs.ts';
import type { Internal } from '../hooks/wrap.ts';
import { noteCallers } from './callers.ts';
import { caseRequest } from './case-request.ts';
import { beforeSharing, borrowInPlaceOf, isInSharedCase, keepClient, perRequest, replacePool } from './sharing.ts';

/** By client of pg. */
const pools = new WeakMap<object, Internal>();
const ofCases = new WeakSet<object>();
/** The open transactions of Knex that no case has begun. */
const ofTests = new Set<Internal>();

const outermostOf = (transaction: Internal): Internal =>
  transaction.outerTx ? outermostOf(transaction.outerTx) : transaction;

/** Knex runs the nested transactions of one parent in turn, and without their isolation level. So in a case they are not nested. */
export function hookKnex(): void {
  beforeSharing((transaction) => {
    const pool = pools.get(transaction.client);
    if (pool === undefined) return;
    replacePool(pool, transaction);
    if (pool.free?.some(({ resource }: Internal) => resource === transaction.client))
      keepClient(pool.acquire().promise, (client) => pool.release(client));
    for (const { transactor } of ofTests) if (transactor) perRequest(transactor, 'isTransaction', (isIn) => isIn);
  });
  onLoad(/^knex\/lib\/dialects\/postgres\/index\.js$/, ({ exports: { prototype } }, { wrap }) => {
    wrap(prototype, 'acquireConnection', async (acquire, args, { pool }) => {
      const client = borrowInPlaceOf(pool) ?? (await acquire(...args));
      pools.set(client, pool);
      return client;
    });
    wrap(prototype, 'releaseConnection', (release, [client]) =>
      caseRequest()?.giveBack(client) ? Promise.resolve() : release(client),
    );
    wrap(prototype, 'transaction', (begin, [container, config, outer]) => {
      const isOutermost = isInSharedCase() && outer && !ofCases.has(outer) && !caseRequest()!.transaction;
      if (isOutermost) return outermostOf(outer).client.transaction(container, config);
      noteCallers();
      const transaction = begin(container, config, outer);
      (caseRequest() ? ofCases : ofTests).add(transaction);
      for (const one of ofTests) if (one.isCompleted()) ofTests.delete(one);
      return transaction;
    });
  });
}
