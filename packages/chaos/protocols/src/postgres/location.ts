import type { Location } from '../state/location.ts';
import { openDatabases } from './databases.ts';

/** It has the server's process id, start time, port and key of shared memory. */
const LOCK_FILE = 'postmaster.pid';

export async function locatePostgres(url: URL): Promise<Location> {
  const { client } = (await openDatabases(url, false)).first;
  const select = async (expression: string) => (await client.query(`select ${expression} as value`)).rows[0].value;
  return {
    dataDirectory: async () => ({
      path: await select(`current_setting('data_directory')`),
      lockFile: { name: LOCK_FILE, content: await select(`pg_read_file('${LOCK_FILE}')`) },
    }),
    clientPort: async () => (await select('inet_client_port()')) ?? Number.NaN,
    close: () => client.end(),
  };
}
