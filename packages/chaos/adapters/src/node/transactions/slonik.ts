import { onSource } from '../hooks/esm.ts';
import { type Internal, wrap } from '../hooks/wrap.ts';
import { noteCallers } from './callers.ts';
import { caseRequest } from './case-request.ts';
import { beforeSharing, isInSharedCase, perRequest, sharedTransactions } from './sharing.ts';

/** The states of the connections, which newer versions keep apart from their clients of pg. */
const states = new Set<WeakRef<Internal>>();

function separate(state: Internal): void {
  if (typeof state?.transactionDepth !== 'number') return;
  // In some versions, each query waits for the `activeQuery` before it.
  for (const name of ['transactionDepth', 'terminated', 'activeQuery'])
    perRequest(state, name, (_, atStart) => atStart);
  // Older versions repeat these after a deadlock.
  if ('transactionQueries' in state)
    perRequest(state, 'transactionQueries', (isIn) => (isIn ? [] : null), 'transaction');
}

/** slonik sends nothing when a nested transaction succeeds, and a case needs that moment for its COMMIT. */
function releasing(handler: (connection: unknown) => unknown, connection: Internal, depth: number) {
  if (!isInSharedCase()) return handler;
  const request = caseRequest()!;
  const before = request.transaction;
  return async (nested: unknown) => {
    const isOutermost = before === undefined && request.transaction !== undefined;
    if (!isOutermost) return handler(nested);
    return request.closingOnFailure(sharedTransactions(), async () => {
      const result = await handler(nested);
      await connection.query(`RELEASE SAVEPOINT slonik_savepoint_${depth + 1}`);
      return result;
    });
  };
}

export function hookSlonik(): void {
  beforeSharing((transaction) => {
    separate(transaction.client.connection.slonik);
    if (transaction !== sharedTransactions()[0]) return;
    for (const one of states) {
      if (one.deref() === undefined) states.delete(one);
      separate(one.deref());
    }
  });
  onSource(
    {
      url: /\/node_modules\/slonik\/dist\/(src\/)?state\.js$/,
      find: /(?<=poolClientStateMap = )new WeakMap\(\)/,
      put: 'HOOK($&)',
    },
    (_, map) => {
      wrap(map, 'set', (set, [connection, state]) => {
        states.add(new WeakRef(state));
        return set(connection, state);
      });
      return map;
    },
  );
  onSource(
    {
      url: /\/node_modules\/slonik\/dist\/(src\/)?connectionMethods\/nestedTransaction\.js$/,
      find: /\bnestedTransaction = async \([^)]*\) => \{/,
      put: '$& handler = HOOK(handler, connection, transactionDepth);',
    },
    (_, handler, connection, depth) => releasing(handler, connection, depth),
  );
  onSource(
    {
      url: /\/node_modules\/slonik\/dist\/(src\/)?factories\/createConnection\.js$/,
      find: /\bcreateConnection = async \([^)]*\) => \{/,
      put: '$& HOOK();',
    },
    noteCallers,
  );
  // After a conflict, older versions send a BEGIN even for a query outside of any transaction, and then fail. A pool drops that connection.
  onSource(
    {
      url: /\/node_modules\/slonik\/dist\/src\/routines\/executeQuery\.js$/,
      find: /clientConfiguration\.transactionRetryLimit > 0/,
      put: '$& && !HOOK()',
    },
    () => isInSharedCase() && caseRequest()!.transaction === undefined,
  );
  // The driver expects one query at a time on a connection.
  onSource(
    {
      url: /\/node_modules\/@slonik\/driver\/dist\/factories\/createDriverFactory\.js$/,
      find: /(?<=if \()!activeQueryPromise(?=\))/,
      put: '$& && !HOOK()',
    },
    isInSharedCase,
  );
}
