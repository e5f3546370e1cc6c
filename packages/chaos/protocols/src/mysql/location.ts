import { type Location, portIn } from '../state/location.ts';
import { connectTo, serverOf } from './tables.ts';

const CLIENT = 'select host as address from information_schema.processlist where id = connection_id()';

export async function locateMysql(url: URL): Promise<Location> {
  const { query, close } = await connectTo(serverOf(url));
  return {
    dataDirectory: async () => ({ path: (await query('select @@datadir as path'))[0]!.path }),
    clientPort: async () => portIn((await query(CLIENT))[0]?.address),
    close,
  };
}
