import { type Location, portIn } from '../state/location.ts';
import type { Reply } from './client.ts';
import { checked, openKeyspace } from './keyspace.ts';

export async function locateRedis(url: URL): Promise<Location> {
  const { send, close } = await openKeyspace({ url, isOwn: false, isIgnored: () => true }, () => []);
  const ask = async <Value extends Reply>(...words: string[]) => checked<Value>((await send([words]))[0]);
  return {
    async dataDirectory() {
      const [, bytes = ''] = await ask<string[]>('CONFIG', 'GET', 'dir');
      return { path: Buffer.from(bytes, 'latin1').toString() };
    },
    async clientPort() {
      // Redis has CLIENT INFO only since 6.2.
      const own = new RegExp(`^id=${Number(await ask('CLIENT', 'ID'))} addr=(\\S+)`, 'm');
      return portIn(own.exec(await ask<string>('CLIENT', 'LIST'))?.[1]);
    },
    close,
  };
}
