import { onLoad } from '../hooks/commonjs.ts';
import { atReset, state } from '../pause/state.ts';

/** A client that a case has leaked would starve the later cases, and keep the test's `pool.end()` waiting. */
export function hookPgPool(): void {
  onLoad(/^pg-pool\/index\.js$/, (module, { wrap }) =>
    wrap(module.exports.prototype, '_acquireClient', (acquire, args, pool) => {
      const result = acquire(...args);
      const [client] = args;
      const { release } = client;
      if (!state.isPaused) return result;
      atReset(() => {
        const isIdle = pool._idle.some((idle: { client: unknown }) => idle.client === client);
        const isHeld = client.release === release && pool._clients.includes(client) && !isIdle;
        // A client that still queries or listens has an owner.
        const isInUse = client._queryable && (!client.readyForQuery || client.listenerCount('notification') > 0);
        if (!isHeld || isInUse) return;
        client.release = () => {};
        release(true);
      });
      return result;
    }),
  );
}
