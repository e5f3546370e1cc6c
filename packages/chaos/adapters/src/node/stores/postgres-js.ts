import { onLoad } from '../hooks/commonjs.ts';
import { onImport } from '../hooks/esm.ts';
import { type Around, wrap, wrapped } from '../hooks/wrap.ts';
import { isAfterCases } from '../pause/memory.ts';

/** A connection that a case has cut keeps its failed query, for which the test's `sql.end()` would wait forever. */
const endWhenClosed: Around = (create, args) => {
  const connection = create(...args);
  const [, queues] = args;
  if (typeof connection?.end !== 'function' || queues?.closed === undefined) return connection;
  wrap(connection, 'end', (end) => {
    const isClosed = connection.queue === queues.closed;
    const ending = end();
    if (isClosed && isAfterCases()) connection.terminate();
    return ending;
  });
  return connection;
};

export function hookPostgresJs(): void {
  onLoad(/^postgres\/cjs\/src\/connection\.js$/, (module) => wrap(module, 'exports', endWhenClosed));
  const url = /\/node_modules\/postgres\/src\/connection\.js$/;
  onImport({ url, find: /^export default (\w+)$/m, put: 'export default HOOK($1)' }, (_, create) =>
    wrapped(create, endWhenClosed),
  );
}
