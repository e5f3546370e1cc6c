import { checked, openKeyspace } from './keyspace.ts';

export async function renewRedis(url: URL): Promise<void> {
  const { send, close } = await openKeyspace({ url, isOwn: false, isIgnored: () => true }, () => []);
  try {
    checked((await send([['FLUSHALL']]))[0]);
  } finally {
    await close();
  }
}
