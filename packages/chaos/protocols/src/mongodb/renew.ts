import { connectTo } from './client.ts';

const OF_SERVER = ['admin', 'config', 'local'];

export async function renewMongodb(url: URL): Promise<void> {
  const client = await connectTo(url);
  try {
    const { databases } = await client.db('admin').admin().listDatabases({ nameOnly: true });
    for (const { name } of databases) if (!OF_SERVER.includes(name)) await client.db(name).dropDatabase();
  } finally {
    await client.close();
  }
}
