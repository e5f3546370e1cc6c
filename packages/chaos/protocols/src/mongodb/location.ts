import { type Location, portIn } from '../state/location.ts';
import { connectTo } from './client.ts';

const DEFAULT_PATH = '/data/db';

export async function locateMongodb(url: URL): Promise<Location> {
  const client = await connectTo(url);
  async function ask(command: string) {
    const admin = client.db('admin');
    const { msg } = await admin.command({ isMaster: 1 });
    if (msg === 'isdbgrid') throw new Error('it is a router, and other servers hold its data');
    return admin.command({ [command]: 1 });
  }
  return {
    dataDirectory: async () => ({ path: (await ask('getCmdLineOpts')).parsed.storage?.dbPath ?? DEFAULT_PATH }),
    clientPort: async () => portIn((await ask('whatsmyuri')).you),
    close: () => client.close(),
  };
}
