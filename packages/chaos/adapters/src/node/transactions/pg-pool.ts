import { onLoad } from '../hooks/commonjs.ts';
import type { Internal } from '../hooks/wrap.ts';
import { noteCallers } from './callers.ts';
import { caseRequest } from './case-request.ts';
import { beforeSharing, borrowInPlaceOf, keepClient, replacePool } from './sharing.ts';

/** By client. */
const pools = new WeakMap<object, Internal>();

/** A test may send its BEGIN through a pool of one connection, which the application then gets for each query. */
export function hookPoolOfTest(): void {
  beforeSharing((transaction) => {
    const pool = pools.get(transaction.client);
    if (!pool?._idle.some(({ client }: Internal) => client === transaction.client)) return;
    replacePool(pool, transaction);
    keepClient(pool.connect(), (client) => client.release());
  });
  onLoad(/^pg-pool\/index\.js$/, ({ exports: { prototype } }, { wrap }) => {
    wrap(prototype, '_acquireClient', (acquire, args, pool) => {
      pools.set(args[0], pool);
      return acquire(...args);
    });
    wrap(prototype, 'connect', (connect, [callback], pool) => {
      noteCallers();
      const client = borrowInPlaceOf(pool);
      if (client === undefined) return connect(callback);
      const request = caseRequest()!;
      client.release = () => void request.giveBack(client);
      return callback ? queueMicrotask(() => callback(undefined, client, client.release)) : Promise.resolve(client);
    });
  });
}
