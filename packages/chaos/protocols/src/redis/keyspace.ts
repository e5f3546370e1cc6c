import { MOST_BYTES, MOST_ROWS, StoreTooLarge } from '../state/mirror.ts';
import { loginOf, QUERY_TIMEOUT_MS, type StoreOptions } from '../state/store.ts';
import { type Command, connectToRedis, type Reply } from './client.ts';
import { pairsOf, textOf } from './rows.ts';

/** The reply of PTTL and HPTTL for a missing key or field. */
const GONE = -2;

export const shapeOf = (key: string): string =>
  textOf(key).replace(/[A-Za-z\d-]+/g, (word) => (/\d/.test(word) ? '#' : word));

export function checked<Value extends Reply>(reply: Reply | undefined): Value {
  if (reply instanceof Error) throw reply;
  return reply as Value;
}

interface Key {
  readonly type: string;
  /** Negative without an expiry. */
  readonly ttlMs: number;
  readonly content: Reply;
  /** The same for each field of a hash, in the order of its content. Empty where the server has no such expiries. */
  fieldTtlsMs: readonly number[];
}

/** @param read gives the command for the content of a key, which for a hash has to be HGETALL */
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
    const found = new Map<string, Key>();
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
        const isEmptyHash = type === 'hash' && Array.isArray(content) && content.length === 0;
        const wasDeleted = type === 'none' || content === null || isEmptyHash || ttlMs === GONE || isReplaced;
        if (!wasDeleted) found.set(key, { type, ttlMs, content: checked(content), fieldTtlsMs: [] });
      }
      cursor = next;
    } while (cursor !== '0');
    await addFieldTtls(index, found);
    return found;
  }

  /** Since Redis 7.4 and Valkey 9, each field of a hash can have an expiry of its own. */
  async function addFieldTtls(index: string, keys: ReadonlyMap<string, Key>): Promise<void> {
    const hashes = [...keys].filter(([, { type }]) => type === 'hash');
    if (hashes.length === 0 || !(await hasFieldExpiries(index))) return;
    const commands = hashes.map(([key, { content }]) => {
      const fields = pairsOf(content as string[]).map(([field]) => field);
      return ['HPTTL', key, 'FIELDS', String(fields.length), ...fields];
    });
    for (const [at, reply] of (await sendTo(index, commands)).entries()) {
      // A field that has gone since HGETALL has no time left. An error tells that the whole key has been replaced.
      if (Array.isArray(reply)) hashes[at]![1].fieldTtlsMs = reply.map((ttlMs) => (ttlMs === GONE ? 0 : ttlMs));
    }
  }

  /** Redis counts the hashes with such fields as `subexpiry`, and Valkey as `keys_with_volatile_items`. */
  async function hasFieldExpiries(index: string): Promise<boolean> {
    const counted = new RegExp(`^db${index}:.*,(subexpiry|keys_with_volatile_items)=[1-9]`, 'm');
    return counted.test(String((await send([['INFO', 'keyspace']]))[0]));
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
