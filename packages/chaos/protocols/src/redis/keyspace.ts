import { MOST_BYTES, MOST_ROWS, StoreTooLarge } from '../state/mirror.ts';
import { loginOf, QUERY_TIMEOUT_MS, type StoreOptions } from '../state/store.ts';
import { type Command, connectToRedis, type Reply } from './client.ts';
import { textOf } from './rows.ts';

export const shapeOf = (key: string): string =>
  textOf(key).replace(/[A-Za-z\d-]+/g, (word) => (/\d/.test(word) ? '#' : word));

export function checked<Value extends Reply>(reply: Reply | undefined): Value {
  if (reply instanceof Error) throw reply;
  return reply as Value;
}

/** @param read gives the command for the content of a key */
export async function openKeyspace(
  { url, isOwn, isIgnored }: Omit<StoreOptions, 'mirror'>,
  read: (key: string, type: string) => Command,
) {
  const { host, port, user, password, database } = loginOf(url);
  const { send, close } = await connectToRedis(host, port, QUERY_TIMEOUT_MS);
  const login = [user, password].filter(Boolean).map((word) => Buffer.from(word).toString('latin1'));

  /** The transaction selects the default database again, before a proxy can hand the session on. */
  async function sendTo(index: string, commands: readonly Command[]): Promise<readonly Reply[]> {
    if (index === '0') return send(commands);
    const queued = await send([['MULTI'], ['SELECT', index], ...commands, ['SELECT', '0'], ['EXEC']]);
    const replies = queued.map(checked<Reply[]>).at(-1)!;
    checked(replies[0]);
    return replies.slice(1, -1);
  }

  async function keysOf(index: string) {
    const found = new Map<string, { type: string; ttlMs: number; content: Reply }>();
    let cursor = '0';
    do {
      const [count, page] = await sendTo(index, [['DBSIZE'], ['SCAN', cursor, 'COUNT', '200']]);
      if (checked<number>(count) > MOST_ROWS) throw new StoreTooLarge('the whole service');
      const [next, listed] = checked<[string, string[]]>(page);
      const keys = listed.filter((key) => !isIgnored(shapeOf(key)));
      const facts = await sendTo(
        index,
        keys.flatMap((key) => [
          ['TYPE', key],
          ['MEMORY', 'USAGE', key],
        ]),
      );
      const large = keys.find((_, at) => Number(facts[2 * at + 1]) > MOST_BYTES / 8);
      if (large !== undefined) throw new StoreTooLarge(shapeOf(large));
      const types = keys.map((_, at) => checked<string>(facts[2 * at]));
      const replies = await sendTo(
        index,
        keys.flatMap((key, at) => [read(key, types[at]!), ['PTTL', key]]),
      );
      for (const [at, key] of keys.entries()) {
        const [type, content, ttlMs] = [types[at]!, replies[2 * at], checked<number>(replies[2 * at + 1])];
        const isReplaced = content instanceof Error && content.message.startsWith('WRONGTYPE');
        const wasDeleted = type === 'none' || content === null || ttlMs === -2 || isReplaced;
        if (!wasDeleted) found.set(key, { type, ttlMs, content: checked(content) });
      }
      cursor = next;
    } while (cursor !== '0');
    return found;
  }

  /** The databases to read. */
  async function indexes(): Promise<readonly string[]> {
    if (!isOwn) return [database || '0'];
    return checked<string>((await send([['INFO', 'keyspace']]))[0]).match(/(?<=^db)\d+/gm) ?? [];
  }

  const [refusal] = await send(password === '' ? [] : [['AUTH', ...login]]);
  if (refusal instanceof Error) await close();
  checked(refusal);
  return { send, indexes, keysOf, close };
}
