import { type Location, portIn } from '../state/location.ts';
import { openConnections } from './connections.ts';

/** It has the server's process id, start time, port and key of shared memory. */
const LOCK_FILE = 'postmaster.pid';

export async function locatePostgres(url: URL): Promise<Location> {
  // Any database serves, since the tests may create that of the URL.
  const { on, close } = await openConnections(url, true);
  const select = async (expression: string) =>
    (await on(undefined, (client) => client.query(`select ${expression} as value`))).rows[0].value;
  return {
    dataDirectory: async () => ({
      path: await select(`current_setting('data_directory')`),
      lockFile: { name: LOCK_FILE, content: await select(`pg_read_file('${LOCK_FILE}')`) },
    }),
    clientPort: async () => portIn(await select(`':' || inet_client_port()`)),
    close,
  };
}
