import { onLoad } from '../hooks/commonjs.ts';
import type { Around, Internal } from '../hooks/wrap.ts';
import { noteCallers } from './callers.ts';
import { caseRequest } from './case-request.ts';
import {
  beforeSharing,
  borrowInPlaceOf,
  isInSharedCase,
  keepClient,
  replacePool,
  sharedTransactions,
} from './sharing.ts';

/** By client of pg. */
const managers = new WeakMap<object, Internal>();

const isOfTest = (transaction: Internal): boolean =>
  isInSharedCase() &&
  !caseRequest()!.transaction &&
  sharedTransactions().some(({ client }) => client === transaction?.connection);

const giveBack: Around = (release, [client]) => (caseRequest()?.giveBack(client) ? undefined : release(client));

/** Sequelize sends nothing to commit a nested transaction, and drops its isolation level. So in a case it is not nested. */
export function hookSequelize(): void {
  beforeSharing((transaction) => {
    const manager = managers.get(transaction.client);
    if (manager === undefined) return;
    replacePool(manager, transaction);
    if (manager.pool._availableObjects?.some(({ resource }: Internal) => resource === transaction.client))
      keepClient(manager.getConnection(), (client) => manager.releaseConnection(client));
  });
  onLoad(/^sequelize\/lib\/dialects\/postgres\/connection-manager\.js$/, ({ exports: { prototype } }, { wrap }) => {
    wrap(prototype, 'getConnection', async (acquire, args, manager) => {
      const client = borrowInPlaceOf(manager) ?? (await acquire(...args));
      managers.set(client, manager);
      return client;
    });
    wrap(prototype, 'releaseConnection', giveBack);
    if (prototype.destroyConnection) wrap(prototype, 'destroyConnection', giveBack);
  });
  onLoad(/^sequelize\/lib\/sequelize\.js$/, ({ exports: Sequelize }, { wrap }) => {
    wrap(Sequelize.prototype, 'transaction', (begin, [options, ...rest]) => {
      noteCallers();
      return begin(isOfTest(options?.transaction) ? { ...options, transaction: undefined } : options, ...rest);
    });
    // It commits its transaction only where it was given none.
    wrap(Sequelize.Model, 'findOrCreate', (find, [options]) => {
      const given = options?.transaction === undefined ? Sequelize._cls?.get('transaction') : options.transaction;
      return find(isOfTest(given) ? { ...options, transaction: null } : options);
    });
  });
}
