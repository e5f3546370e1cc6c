import { MOST_BYTES, MOST_ROWS, type RowTraits, StoreTooLarge } from '../state/mirror.ts';
import { EXPIRING, loginOf, type Store, type StoreOptions } from '../state/store.ts';
import { type Command, connectTo, type Reply } from './client.ts';
import { queueKeysAmong } from './queue-keys.ts';
import { textOf, typeNamed } from './rows.ts';

/** A key that lives longer is a cache or a session, and no lock that a client could wait out. */
const LONGEST_LEASE_MS = 300_000;

const shapeOf = (key: string): string => textOf(key).replace(/[A-Za-z\d-]+/g, (word) => (/\d/.test(word) ? '#' : word));

function checked<Value extends Reply>(reply: Reply | undefined): Value {
  if (reply instanceof Error) throw reply;
  return reply as Value;
}

/** Keys of one shape are a table. A string is one row, as is each field of a hash and each member of a collection. */
export async function openRedis({ url, mirror, isOwn, isIgnored }: StoreOptions): Promise<Store> {
  const { host, port, user, password, database } = loginOf(url);
  const { send, close } = await connectTo(host, port);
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
        keys.flatMap((key, at) => [typeNamed(types[at]!).read(key), ['PTTL', key]]),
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

  return {
    async refresh() {
      if (password !== '') checked((await send([['AUTH', ...login]]))[0]);
      const present = new Set<string>();
      const indexes = isOwn
        ? checked<string>((await send([['INFO', 'keyspace']]))[0]).match(/(?<=^db)\d+/gm)
        : [database || '0'];
      for (const index of indexes ?? []) {
        const keys = await keysOf(index);
        const isOfQueue = queueKeysAmong(new Map(Array.from(keys, ([key, { type }]) => [key, type])));
        for (const [bytes, { type, ttlMs, content }] of keys) {
          const [key, table] = [textOf(bytes), shapeOf(bytes) + (ttlMs < 0 ? '' : EXPIRING)];
          const traits: RowTraits = {
            ...(ttlMs >= 0 && { expires: ttlMs <= LONGEST_LEASE_MS ? 'soon' : 'late' }),
            ...(isOfQueue(bytes) && { isOfQueueLibrary: true }),
          };
          for (const { part, fields, isMember } of typeNamed(type).rowsOf(content as never)) {
            const id = `${index} ${key} ${part}`;
            present.add(`${table} ${id}`);
            mirror.set(table, id, JSON.stringify({ key, ...fields }), isMember ? { isMember, ...traits } : traits);
          }
        }
      }
      for (const table of mirror.tables) mirror.removeWhere(table, (id) => !present.has(`${table} ${id}`));
    },
    close,
  };
}
